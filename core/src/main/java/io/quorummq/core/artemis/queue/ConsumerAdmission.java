/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.utils.RunnableEx;

/**
 * Rejects a client's consumer if its queue has been deleted since the session looked it up. Artemis would add it after
 * it has disconnected the others, and the client would wait forever.
 */
final class ConsumerAdmission {
    private final DepartureSource queue;

    /** Guarded by the queue's monitor. */
    private boolean isDeleted;

    ConsumerAdmission(DepartureSource queue) {
        this.queue = queue;
    }

    void admit(Consumer consumer, RunnableEx addition) throws Exception {
        synchronized (queue) {
            if (isDeleted && consumer instanceof ServerConsumer) {
                throw ActiveMQMessageBundle.BUNDLE.noSuchQueue(queue.getName());
            }
            addition.run();
        }
    }

    /**
     * Must be called when Artemis closes the queue, which a deletion does after it has removed the queue's name and
     * before it disconnects the consumers. An earlier rejection would not reach a core client that is reconnecting.
     */
    void close() {
        synchronized (queue) {
            isDeleted = queue.isClosed();
        }
    }
}
