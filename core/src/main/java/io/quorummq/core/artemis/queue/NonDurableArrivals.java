/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.persistence.impl.journal.OperationContextImpl;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each producer's unpaged messages in order on their way into a non-durable queue.
 *
 * <p>Artemis adds such a message after the producer's earlier writes if a durable queue also keeps it in memory, and otherwise at
 * once. A message of the second kind would overtake those of the first, for example when the durable queue's address starts paging.
 */
final class NonDurableArrivals {
    /** The context in which this thread last routed a message. Callbacks that run later have another one, or none. */
    private static final ThreadLocal<@Nullable OperationContext> ROUTING = new ThreadLocal<>();

    /** Messages that were routed and have not arrived. Rolled-back ones stay counted, which costs only the shortcut. */
    private final AtomicLong underWay = new AtomicLong();

    /** To be called on the producer's thread when a message is routed to the queue. */
    void routed() {
        ROUTING.set(OperationContextImpl.getContext());
        underWay.incrementAndGet();
    }

    /** Adds a message to the queue, after the earlier messages of its producer. */
    void arrive(Runnable addition) {
        var producer = OperationContextImpl.getContext();
        var arrival = new Arrival(addition);
        if (underWay.get() > 1 && producer != null && producer == ROUTING.get()) {
            producer.executeOnCompletion(arrival);
        } else {
            arrival.done();
        }
    }

    /** The queue stores nothing, so a failed write of the producer does not concern it. */
    private final class Arrival implements IOCallback {
        private final Runnable addition;

        Arrival(Runnable addition) {
            this.addition = addition;
        }

        @Override
        public void done() {
            addition.run();
            underWay.decrementAndGet();
        }

        @Override
        public void onError(int code, String message) {
            done();
        }
    }
}
