/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.message.DuplicateRejections;
import io.quorummq.core.artemis.message.convert.RedeliveredFlag;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.server.impl.MessageReferenceImpl;
import org.jspecify.annotations.Nullable;

/**
 * A message that an owner has delivered to a proxy. Its content is dropped once it has been written to the client,
 * because a redelivery comes from the owner again. Artemis' equality and size, which depend on that content, are
 * therefore replaced.
 */
final class ProxyReference extends MessageReferenceImpl {
    private final Attachment source;
    private final long delivery;
    private final MqttShards.Origin origin;
    private final int bytes;
    private final AtomicInteger memory;
    private volatile @Nullable Message content;
    private volatile Frame.Outcome outcome = Frame.Outcome.REDELIVER;
    private boolean isSettled;

    ProxyReference(Message message, ProxyQueue queue, Attachment source, Frame.Deliver frame) {
        super(new Placeholder(message), queue);
        this.content = message;
        this.source = source;
        this.delivery = frame.delivery();
        this.origin = frame.origin();
        this.bytes = frame.message().size();
        this.memory = new AtomicInteger(message.getMemoryEstimate());
        // The consumer counts this delivery again, and a browser never counts one.
        setDeliveryCount(source.feed().isBrowser() ? frame.count() : frame.count() - 1);
        if (frame.isFlagged()) {
            RedeliveredFlag.set(this, origin.messageId());
        }
        if (frame.needsNewId()) {
            DuplicateRejections.requireNewId(this);
        }
    }

    Attachment source() {
        return source;
    }

    MqttShards.Origin origin() {
        return origin;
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

    @Override
    public Message getMessage() {
        var message = content;
        return message != null ? message : super.getMessage();
    }

    /** An AMQP transaction uses this as a key, and Artemis would compare the message, which changes when it is dropped. */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }

    void retain(TransitMemory transit) {
        transit.add(memory.get());
        getMessage().refUp();
    }

    /** Drops the content. A large message is written in parts, so its file stays until the message is settled. */
    void onWritten(TransitMemory transit) {
        transit.add(-memory.getAndSet(0));
        if (!getMessage().isLargeMessage()) {
            content = null;
        }
    }

    /** Frees the message's memory, and the file of a large one. Returns false if that was already done. */
    boolean free(TransitMemory transit) {
        if (isSettled) {
            return false;
        }
        isSettled = true;
        transit.add(-memory.getAndSet(0));
        if (getMessage().isLargeMessage()) {
            getMessage().refDown();
        }
        return true;
    }

    /** Has what Artemis needs in order to settle a message: its ID, and its size for the consumer's metrics. */
    private static final class Placeholder extends CoreMessage {
        private final int size;

        Placeholder(Message original) {
            this.size = original.getEncodeSize();
            setMessageID(original.getMessageID());
        }

        @Override
        @SuppressWarnings("UnsynchronizedOverridesSynchronized")
        public int getEncodeSize() {
            return size;
        }
    }
}
