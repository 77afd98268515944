/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.persistence.impl.journal.OperationContextImpl;
import org.jspecify.annotations.Nullable;

/**
 * Preserves the order of each producer's unpaged messages as they are added to a non-durable queue.
 *
 * <p>Artemis adds such a message after the producer's earlier writes complete if a durable queue also keeps it in
 * memory, and otherwise adds it immediately. A message of the second kind would overtake those of the first, for
 * example when the durable queue's address starts paging.
 */
final class NonDurableArrivals {
    /**
     * The operation context in which this thread last routed a message. Callbacks that run later have a different
     * context or none.
     */
    private static final ThreadLocal<@Nullable OperationContext> ROUTING = new ThreadLocal<>();

    /**
     * The number of messages that were routed but not yet added. Rolled-back messages stay counted, which only disables
     * the fast path.
     */
    private final AtomicLong underWay = new AtomicLong();

    /** Records that a message was routed to the queue. Must be called on the producer's thread. */
    void routed() {
        ROUTING.set(OperationContextImpl.getContext());
        underWay.incrementAndGet();
    }

    /** Adds a message to the queue, after the earlier messages of its producer. */
    @SuppressWarnings("ReferenceEquality")
    void arrive(Runnable addition) {
        var producer = OperationContextImpl.getContext();
        var arrival = new Arrival(addition);
        if (underWay.get() > 1 && producer != null && producer == ROUTING.get()) {
            producer.executeOnCompletion(arrival);
        } else {
            arrival.done();
        }
    }

    /**
     * Adds a message once the producer's earlier writes complete. It does so even if they fail, because the queue
     * stores nothing.
     */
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
