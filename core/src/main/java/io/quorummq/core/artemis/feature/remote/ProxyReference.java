/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.message.convert.OpenWireDuplicateBypass;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.impl.MessageReferenceImpl;

/** A message that an owner has delivered to a proxy. */
final class ProxyReference extends MessageReferenceImpl {
    private final Attachment source;
    private final long delivery;
    private final int bytes;
    private final int memory;
    private volatile Frame.Outcome outcome = Frame.Outcome.REDELIVER;
    private boolean isFreed;

    ProxyReference(Message message, ProxyQueue queue, Attachment source, Frame.Deliver frame) {
        super(message, queue);
        this.source = source;
        this.delivery = frame.delivery();
        this.bytes = frame.message().size();
        this.memory = message.getMemoryEstimate();
        // The consumer counts this delivery again, and a browser never counts one.
        setDeliveryCount(source.feed().isBrowser() ? frame.count() : frame.count() - 1);
        if (frame.needsNewId()) {
            OpenWireDuplicateBypass.requireNewId(this);
        }
    }

    Attachment source() {
        return source;
    }

    Frame.DeliveryId id() {
        return new Frame.DeliveryId(source.number(), delivery);
    }

    /** Returns the size that counts against the credit. */
    int bytes() {
        return bytes;
    }

    /** Returns what happens to the message when it is released. */
    Frame.Outcome outcome() {
        return outcome;
    }

    ProxyReference withOutcome(Frame.Outcome chosen) {
        outcome = chosen;
        return this;
    }

    void retain(TransitMemory transit) {
        transit.add(memory);
        getMessage().refUp();
    }

    /** Frees the message's memory, and the file of a large one. Returns false if that was already done. */
    boolean free(TransitMemory transit) {
        if (isFreed) {
            return false;
        }
        isFreed = true;
        transit.add(-memory);
        getMessage().refDown();
        return true;
    }
}
