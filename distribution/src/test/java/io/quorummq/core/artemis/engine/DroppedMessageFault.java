/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.GateQueue;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** A broker fault that loses an acknowledged message, from memory or from a page, before any consumer has seen it. */
final class DroppedMessageFault extends BrokerFault {
    private final boolean paged;
    private long held;

    DroppedMessageFault(FaultInstruction order, BrokerFaultContext scene, boolean paged) {
        super(order, scene);
        this.paged = paged;
    }

    @Override
    synchronized void chooseRouted(Message message, @Nullable Transaction tx) {
        if (tx == null && held == 0 && context().claim(message.getMessageID())) {
            context().queue(message.getAddress()).ifPresent(queue -> {
                held = message.getMessageID();
                BrokerFaultContext.hold(queue, held);
            });
        }
    }

    @Override
    synchronized void act(GateQueue queue) throws Exception {
        if (paged && !isDone() && !BrokerFaultContext.isPaging(queue)) {
            BrokerFaultContext.startPaging(queue);
        }
        var come = BrokerFaultContext.take(queue, held);
        if (come.isEmpty()) {
            return;
        }
        held = 0;
        var ref = come.get();
        if (isDone() || ref.isPaged() != paged) {
            BrokerFaultContext.requeue(queue, ref);
        } else {
            var victim = ref.getMessage();
            context().delete(queue, ref);
            markInjected(victim);
        }
    }
}
