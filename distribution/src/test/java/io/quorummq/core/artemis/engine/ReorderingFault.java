/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.GateQueue;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** A broker fault that delivers a message after messages that were sent later. */
final class ReorderingFault extends BrokerFault {
    /** Large enough that at least one of the overtaking messages comes from the same producer. */
    private static final int OVERTAKERS = 80;

    private long id;
    private int overtakers;

    ReorderingFault(FaultInstruction order, BrokerFaultContext scene) {
        super(order, scene);
    }

    @Override
    synchronized void chooseRouted(Message message, @Nullable Transaction tx) {
        if (id != 0) {
            overtakers++;
        } else if (tx == null && context().claim(message.getMessageID())) {
            context().queue(message.getAddress()).ifPresent(queue -> {
                id = message.getMessageID();
                BrokerFaultContext.hold(queue, id);
            });
        }
    }

    @Override
    synchronized void act(GateQueue queue) {
        if (!isDone() && overtakers >= OVERTAKERS) {
            BrokerFaultContext.take(queue, id).ifPresent(ref -> {
                markInjected(ref.getMessage());
                queue.addTail(ref, false);
            });
        }
    }
}
