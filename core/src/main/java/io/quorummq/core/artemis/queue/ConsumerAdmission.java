/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import java.util.List;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.utils.RunnableEx;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Rejects a client's consumer if its queue has been deleted since the session looked it up. Artemis would add it after
 * it has disconnected the others, and the client would wait forever.
 */
final class ConsumerAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerAdmission.class);

    private final EngineQueue queue;

    /** Guarded by the queue's monitor. */
    private boolean isDeleted;

    ConsumerAdmission(EngineQueue queue) {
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

    /** Disconnects the consumers of the deleted queue. Artemis would stop at one that has just been closed, and fail the deletion. */
    void disconnectAll() {
        List<Consumer> consumers;
        synchronized (queue) {
            consumers = isDeleted ? List.copyOf(queue.getConsumers()) : List.of();
        }
        for (var consumer : consumers) {
            try {
                if (!consumer.isClosed()) {
                    consumer.disconnect();
                }
            } catch (RuntimeException e) {
                LOG.atLevel(consumer.isClosed() ? Level.DEBUG : Level.WARN)
                        .log("Failed to disconnect a consumer of deleted queue {}", queue.getName(), e);
            }
        }
    }
}
