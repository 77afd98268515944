/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.cmq;

import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.deadletter.QueueRules;
import java.time.Duration;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.utils.collections.LinkedListIterator;

/** Counts the messages that would immediately be removed from a queue under a given maximum age. */
final class OverageMessageCounter {
    private OverageMessageCounter() {}

    /**
     * Counts only visible messages, because a leased message may be deleted by its receiver first and a delayed message
     * has not started to age. This reads pages, so it examines at most {@code readMax} messages.
     */
    static long count(GateQueue queue, Duration maxAge, int readMax, long now) {
        var count = 0L;
        try (LinkedListIterator<MessageReference> messages = queue.browserIterator()) {
            for (var read = 0; read < readMax && messages.hasNext(); read++) {
                var ref = messages.next();
                if (queue.gate().isVisible(ref) && QueueRules.expiresAt(ref.getMessage(), maxAge) <= now) {
                    count++;
                }
            }
        }
        return count;
    }
}
