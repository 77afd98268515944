/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/**
 * Reads the messages that were delivered to a consumer and that it has not acknowledged, in delivery order.
 *
 * <p>The consumer's own methods do not suit other threads. {@code scanDeliveringReferences} needs the monitor that
 * {@code close} holds while it waits for a delivery, and {@code getDeliveringMessages} reads the session's transaction
 * while another thread replaces it.
 */
public final class UnacknowledgedMessages {
    private UnacknowledgedMessages() {}

    public static List<MessageReference> of(ServerConsumer consumer) {
        synchronized (ArtemisFields.CONSUMER_LOCK.get(consumer)) {
            return List.copyOf(messages(consumer));
        }
    }

    /** Returns the message that was delivered first, in constant time. */
    public static Optional<MessageReference> first(ServerConsumer consumer) {
        synchronized (ArtemisFields.CONSUMER_LOCK.get(consumer)) {
            return Optional.ofNullable(messages(consumer).peekFirst());
        }
    }

    /** Returns the message that was delivered last, in constant time. */
    public static Optional<MessageReference> last(ServerConsumer consumer) {
        synchronized (ArtemisFields.CONSUMER_LOCK.get(consumer)) {
            return Optional.ofNullable(messages(consumer).peekLast());
        }
    }

    /** Returns at most the given number of messages, without reading the others. */
    public static List<MessageReference> first(ServerConsumer consumer, int count) {
        synchronized (ArtemisFields.CONSUMER_LOCK.get(consumer)) {
            return messages(consumer).stream().limit(Math.max(0, count)).toList();
        }
    }

    @SuppressWarnings("unchecked") // The cast matches Artemis' declaration.
    private static Deque<MessageReference> messages(ServerConsumer consumer) {
        return (Deque<MessageReference>) ArtemisFields.CONSUMER_MESSAGES.get(consumer);
    }
}
