/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.GateQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * The base class for broker faults. A fault is injected once, into one message of a queue, after a given number of
 * other messages. The hooks run on broker threads and only select the message; work that takes locks is done in
 * {@link #act}, on a separate thread.
 */
abstract class BrokerFault {
    private final FaultInstruction order;
    private final BrokerFaultContext scene;
    private final AtomicInteger routed = new AtomicInteger();
    private volatile boolean done;

    BrokerFault(FaultInstruction order, BrokerFaultContext scene) {
        this.order = order;
        this.scene = scene;
        this.done = scene.faultLog().contains(order);
    }

    final BrokerFaultContext context() {
        return scene;
    }

    final boolean isDone() {
        return done;
    }

    final void markInjected(Message victim) {
        markInjected(BrokerFaultContext.body(victim));
    }

    /** Records that the fault was injected into the message with the given body. */
    final void markInjected(String body) {
        done = true;
        scene.faultLog().add(order, body);
    }

    final void routing(Message message, @Nullable Transaction tx) {
        if (!done && isTargetQueue(message.getAddress()) && routed.incrementAndGet() > order.after()) {
            chooseRouted(message, tx);
        }
    }

    final void sent(Message message, @Nullable Transaction tx) {
        if (!done && isDue() && isTargetQueue(message.getAddress())) {
            chooseSent(message, tx);
        }
    }

    final void acknowledged(MessageReference ref, @Nullable Transaction tx) {
        if (!done && isDue() && isTargetQueue(ref.getQueue().getName().toString())) {
            chooseAcknowledged(ref, tx);
        }
    }

    final void poll() throws Exception {
        if (isDue()) {
            var queue = scene.queue(order.queue());
            if (queue.isPresent()) {
                act(queue.get());
            }
        }
    }

    private boolean isDue() {
        return routed.get() > order.after();
    }

    private boolean isTargetQueue(@Nullable String queue) {
        return order.queue().equals(queue);
    }

    /** Called before a message is stored. */
    void chooseRouted(Message message, @Nullable Transaction tx) {}

    /** Called after a session has sent a message. */
    void chooseSent(Message message, @Nullable Transaction tx) {}

    /** Called when a consumer acknowledges a message. */
    void chooseAcknowledged(MessageReference ref, @Nullable Transaction tx) {}

    /**
     * Called every few milliseconds, even after the fault has been injected, so that any preparations can be undone.
     */
    void act(GateQueue queue) throws Exception {}
}
