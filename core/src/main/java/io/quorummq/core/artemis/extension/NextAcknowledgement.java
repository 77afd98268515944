/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import org.apache.activemq.artemis.core.server.MessageReference;
import org.jspecify.annotations.Nullable;

/** Passes a value to this thread's next acknowledgement, since {@code Queue.acknowledge} has no parameter for it. */
public final class NextAcknowledgement<T> {
    @SuppressWarnings("ThreadLocalUsage") // Instances of this class are constants.
    private final ThreadLocal<@Nullable Entry<T>> next = new ThreadLocal<>();

    private record Entry<T>(long queueId, long messageId, T value) {}

    public void set(MessageReference ref, T value) {
        next.set(new Entry<>(ref.getQueue().getID(), ref.getMessageID(), value));
    }

    /** Clears the value, and returns it if it was set for this message. */
    public @Nullable T take(MessageReference ref) {
        var entry = next.get();
        if (entry == null) {
            return null;
        }
        next.set(null);
        return entry.messageId() == ref.getMessageID()
                        && entry.queueId() == ref.getQueue().getID()
                ? entry.value()
                : null;
    }
}
