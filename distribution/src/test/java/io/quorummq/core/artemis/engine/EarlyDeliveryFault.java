/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.GateQueue;

/** A broker fault that delivers a delayed message before it is due. */
final class EarlyDeliveryFault extends BrokerFault {
    /** The minimum time by which the message is early, because a busy machine can take seconds to deliver it. */
    private static final int EARLY_MILLIS_MIN = 12_000;

    private static final int SEEN_MAX = 5000;

    EarlyDeliveryFault(FaultInstruction order, BrokerFaultContext scene) {
        super(order, scene);
    }

    @Override
    void act(GateQueue queue) {
        if (isDone()) {
            return;
        }
        for (var ref : queue.table().firstDelayed(SEEN_MAX)) {
            var id = ref.getMessageID();
            if (ref.getScheduledDeliveryTime() - queue.gate().now() > EARLY_MILLIS_MIN
                    && context().claim(id)
                    && BrokerFaultContext.take(queue, id).isPresent()) {
                ref.setScheduledDeliveryTime(0);
                markInjected(ref.getMessage());
                BrokerFaultContext.requeue(queue, ref);
                return;
            }
        }
    }
}
