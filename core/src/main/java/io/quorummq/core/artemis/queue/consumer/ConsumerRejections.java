/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.consumer;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/**
 * Tracks which messages must not be offered to a consumer: those that it cannot read or has rejected, and all messages
 * while one is being removed from it. Each message records the consumers that rejected it, so the state is
 * garbage-collected with either the message or the consumer.
 */
public final class ConsumerRejections {
    private static final String ATTACHMENT = "quorummq-refusals";

    private volatile boolean isHeld;

    private record RejectingConsumers(Set<ConsumerRejections> consumers) {}

    static ConsumerRejections of(ServerConsumer consumer) {
        if (consumer.getAttachment(ATTACHMENT) instanceof ConsumerRejections known) {
            return known;
        }
        var first = new ConsumerRejections();
        consumer.addAttachment(ATTACHMENT, first);
        return first;
    }

    static boolean allow(ServerConsumer consumer, MessageReference ref) {
        return !(consumer.getAttachment(ATTACHMENT) instanceof ConsumerRejections refusals)
                || (!refusals.isHeld && !refusals.contain(ref));
    }

    private boolean contain(MessageReference ref) {
        var refusers = ref.getProtocolData(RejectingConsumers.class);
        return refusers != null && refusers.consumers.contains(this);
    }

    /** Returns whether {@link #reject} was called for the consumer and the message. */
    public static boolean hasRejected(ServerConsumer consumer, MessageReference ref) {
        return consumer.getAttachment(ATTACHMENT) instanceof ConsumerRejections refusals && refusals.contain(ref);
    }

    /** Records that the consumer is releasing this message and must not receive it again. */
    public static void reject(ServerConsumer consumer, MessageReference ref) {
        var refusers = ref.getProtocolData(RejectingConsumers.class);
        if (refusers == null) {
            refusers =
                    new RejectingConsumers(Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>())));
            ref.setProtocolData(RejectingConsumers.class, refusers);
        }
        refusers.consumers.add(of(consumer));
    }

    /** Pauses or resumes all deliveries to the consumer. */
    void hold(boolean holds) {
        isHeld = holds;
    }
}
