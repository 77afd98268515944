/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import java.lang.invoke.VarHandle;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.ServerConsumerImpl;

/**
 * Reads the messages that were delivered to a consumer and that it has not acknowledged, in delivery order.
 *
 * <p>The consumer's own methods do not suit other threads. {@code scanDeliveringReferences} needs the monitor that
 * {@code close} holds while it waits for a delivery, and {@code getDeliveringMessages} reads the session's transaction
 * while another thread replaces it.
 */
public final class UnacknowledgedMessages {
    private static final VarHandle LOCK = PrivateField.of(ServerConsumerImpl.class, "lock", Object.class);
    private static final VarHandle MESSAGES = PrivateField.of(ServerConsumerImpl.class, "deliveringRefs", Deque.class);

    private UnacknowledgedMessages() {}

    public static List<MessageReference> of(ServerConsumer consumer) {
        synchronized (LOCK.get(consumer)) {
            return List.copyOf(messages(consumer));
        }
    }

    /** Returns the message that was delivered first, in constant time. */
    public static Optional<MessageReference> first(ServerConsumer consumer) {
        synchronized (LOCK.get(consumer)) {
            return Optional.ofNullable(messages(consumer).peekFirst());
        }
    }

    @SuppressWarnings("unchecked") // The cast matches Artemis' declaration.
    private static Deque<MessageReference> messages(ServerConsumer consumer) {
        return (Deque<MessageReference>) MESSAGES.get(consumer);
    }
}
