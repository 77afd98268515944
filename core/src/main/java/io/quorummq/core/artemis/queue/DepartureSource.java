/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ScheduledDeliveryHandler;

/** The part of a queue that its {@link DepartureHandler} works with. The kinds of queue differ only in these mechanics. */
interface DepartureSource extends Queue {
    SeenMessages seen();

    /** Returns Artemis' scheduler, which is empty unless the queue keeps its delayed messages there. */
    ScheduledDeliveryHandler scheduler();

    /** Returns whether the deletion of the queue has begun. */
    boolean isClosed();

    /** Waits for a running page read, and adds the messages that have arrived to the list. */
    void pollArrivals() throws Exception;

    /** Stops counting a message that was removed through the iterator. The caller must hold the monitor. */
    void refRemoved(MessageReference ref);

    void incDelivering(MessageReference ref);

    void decDelivering(MessageReference ref);

    /** Deletes a message that was outside the queue when the queue was cleared, and returns whether it did. */
    boolean deleteIfCleared(MessageReference ref, boolean delivering);

    /**
     * Stores the delivery count of a released message, and the end of its delay if it has one.
     *
     * @return false if the message waits elsewhere, so that it must not be added to the queue
     */
    boolean scheduleRedelivery(MessageReference ref, long delayMillis) throws Exception;
}
