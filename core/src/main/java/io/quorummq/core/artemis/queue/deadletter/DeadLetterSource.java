/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.deadletter;

/** A queue that is notified when one of its messages is dead-lettered. */
public interface DeadLetterSource {
    void countDeadLetter();

    QueueRules rules();
}
