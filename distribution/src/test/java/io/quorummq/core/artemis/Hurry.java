/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

import io.quorummq.core.artemis.queue.GateQueue;

/** Delivers a delayed message before its time. */
final class Hurry extends Misdeed {
    /** A busy machine takes seconds to hand it out. */
    private static final int EARLY_MILLIS_MIN = 12_000;

    private static final int SEEN_MAX = 5000;

    Hurry(Order order, Scene scene) {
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
                    && scene().claim(id)
                    && Scene.take(queue, id).isPresent()) {
                ref.setScheduledDeliveryTime(0);
                done(ref.getMessage());
                Scene.putBack(queue, ref);
                return;
            }
        }
    }
}
