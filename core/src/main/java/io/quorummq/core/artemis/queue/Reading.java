/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.BodySize;
import io.quorummq.core.artemis.message.MessageMapper;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.visibility.Lease;
import org.apache.activemq.artemis.core.server.MessageReference;

/**
 * What a receive makes of the messages that it gets.
 *
 * @param <D> what it hands out of each
 */
public interface Reading<D> {
    /** As CMQ callers receive, who never get what does not fit into an answer. */
    Reading<Delivery> OF_CMQ = new Reading<>() {
        @Override
        public boolean canRead(MessageReference ref, BodySize sizes) {
            return sizes.fitsCmq(ref);
        }

        @Override
        public Delivery read(MessageReference ref, Lease lease) {
            return MessageMapper.delivery(ref, lease);
        }
    };

    /** Whether the message may be taken; another one stays, and lets those behind it pass. */
    boolean canRead(MessageReference ref, BodySize sizes);

    /**
     * Whether the receive takes one more message now; else it waits until the queue is asked to deliver again.
     *
     * @param taken how many it has
     */
    default boolean isReady(int taken) {
        return true;
    }

    /** Called when the message is under this lease. */
    D read(MessageReference ref, Lease lease);
}
