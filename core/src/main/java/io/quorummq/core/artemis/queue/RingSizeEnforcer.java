/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the newest messages in a queue with a {@code ring-size} when a message returns to the queue or arrives after
 * its delay. Artemis would drop the incoming message regardless of its age, and its message count would be one too low
 * from then on.
 */
final class RingSizeEnforcer {
    private static final Logger LOG = LoggerFactory.getLogger(RingSizeEnforcer.class);

    private final GateQueue queue;

    RingSizeEnforcer(GateQueue queue) {
        this.queue = queue;
    }

    /**
     * Makes room for a message that is about to be added to the queue. Returns false if all other messages are newer,
     * in which case this message has been dropped. The caller must hold the queue's lock.
     */
    boolean makeRoomFor(MessageReference ref) {
        if (queue.getRingSize() < 0 || queue.getPendingMessageCount() < queue.getRingSize()) {
            return true;
        }
        var older = queue.take(first -> first.getSequence() < ref.getSequence(), 1, true);
        var oldest = older.isEmpty() ? ref : older.get(0);
        try {
            queue.acknowledge(null, oldest, AckReason.REPLACED, null, false);
            oldest.setAlreadyAcked();
        } catch (Exception e) {
            LOG.error(
                    "Queue {}: failed to drop message {} from the full ring queue. The message is"
                            + " unavailable until the next start.",
                    queue.getName(),
                    oldest.getMessageID(),
                    e);
        }
        return oldest != ref;
    }
}
