/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.GateQueue;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** A broker fault that delivers a message after messages that were sent later. */
final class Overtaking extends Misdeed {
    /** Large enough that at least one of the overtaking messages comes from the same producer. */
    private static final int OVERTAKERS = 80;

    private long id;
    private int overtakers;

    Overtaking(Order order, Scene scene) {
        super(order, scene);
    }

    @Override
    synchronized void chooseRouted(Message message, @Nullable Transaction tx) {
        if (id != 0) {
            overtakers++;
        } else if (tx == null && scene().claim(message.getMessageID())) {
            scene().queue(message.getAddress()).ifPresent(queue -> {
                id = message.getMessageID();
                Scene.hold(queue, id);
            });
        }
    }

    @Override
    synchronized void act(GateQueue queue) {
        if (!isDone() && overtakers >= OVERTAKERS) {
            Scene.take(queue, id).ifPresent(ref -> {
                done(ref.getMessage());
                queue.addTail(ref, false);
            });
        }
    }
}
