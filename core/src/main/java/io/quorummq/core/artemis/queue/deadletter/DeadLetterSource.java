/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.deadletter;

import org.apache.activemq.artemis.core.server.MessageReference;

/** A queue that is notified when one of its messages is dead-lettered. */
public interface DeadLetterSource {
    /**
     * Called just before this thread acknowledges the message as dead-lettered. The {@code detail} gives the reason.
     */
    void beforeDeadLetter(MessageReference ref, String detail);

    QueueRules rules();
}
