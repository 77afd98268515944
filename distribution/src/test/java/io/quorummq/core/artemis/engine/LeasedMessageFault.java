/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.GateQueue;
import org.apache.activemq.artemis.core.server.MessageReference;

/** The base class for broker faults that affect a leased message whose lease is not about to expire. */
abstract class LeasedMessageFault extends BrokerFault {
    private static final int LEFT_MILLIS_MIN = 2500;

    LeasedMessageFault(FaultInstruction order, BrokerFaultContext scene) {
        super(order, scene);
    }

    @Override
    final void act(GateQueue queue) throws Exception {
        if (isDone()) {
            return;
        }
        for (var lease : queue.table().leases()) {
            if (lease.ownedAt(queue.gate().now() + LEFT_MILLIS_MIN) && context().claim(lease.messageId())) {
                var taken = queue.table().takeMessage(lease.messageId());
                if (taken.isPresent()) {
                    var victim = taken.get().getMessage();
                    inject(queue, taken.get());
                    markInjected(victim);
                    return;
                }
            }
        }
    }

    /** Applies the fault to the message, which has already been removed from its queue and its lease. */
    abstract void inject(GateQueue queue, MessageReference ref) throws Exception;
}
