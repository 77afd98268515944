/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.GateQueue;
import org.apache.activemq.artemis.core.server.MessageReference;

/** The base class for broker faults that affect a leased message whose lease is not about to expire. */
abstract class LeaseMisdeed extends Misdeed {
    private static final int LEFT_MILLIS_MIN = 2500;

    LeaseMisdeed(Order order, Scene scene) {
        super(order, scene);
    }

    @Override
    final void act(GateQueue queue) throws Exception {
        if (isDone()) {
            return;
        }
        for (var lease : queue.table().leases()) {
            if (lease.ownedAt(queue.gate().now() + LEFT_MILLIS_MIN) && scene().claim(lease.messageId())) {
                var taken = queue.table().takeMessage(lease.messageId());
                if (taken.isPresent()) {
                    var victim = taken.get().getMessage();
                    commit(queue, taken.get());
                    done(victim);
                    return;
                }
            }
        }
    }

    /** Applies the fault to the message, which has already been removed from its queue and its lease. */
    abstract void commit(GateQueue queue, MessageReference ref) throws Exception;
}
