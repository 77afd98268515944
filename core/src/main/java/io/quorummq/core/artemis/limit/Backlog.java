/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;

/**
 * What waits in a queue for its consumers at one moment.
 *
 * @param progress changes whenever one of the consumers gets or acknowledges a message
 */
public record Backlog(long bytes, long progress) {
    public static final Backlog NONE = new Backlog(0, 0);

    /** Leaves out the messages that the consumers cannot take, and a configured queue, which would outlast them. */
    public static Backlog of(@Nullable Queue queue) {
        if (queue == null || queue.isConfigurationManaged() || queue.isPaused()) {
            return NONE;
        }
        return new Backlog(
                Math.max(0, queue.getPersistentSize() - queue.getDeliveringSize() - queue.getScheduledSize()),
                2 * queue.getMessagesAcknowledged() + queue.getDeliveringCount());
    }

    public Backlog plus(Backlog other) {
        return new Backlog(bytes + other.bytes, progress + other.progress);
    }

    /** Returns the bytes that have waited since an earlier moment without any consumer taking a message. */
    long untouchedSince(Backlog earlier) {
        return progress == earlier.progress ? Math.min(bytes, earlier.bytes) : 0;
    }
}
