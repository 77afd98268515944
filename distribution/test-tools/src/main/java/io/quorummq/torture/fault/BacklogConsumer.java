/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;
import java.util.List;
import java.util.Objects;

/**
 * Drains one queue of the large message backlog with which the fault-injection test tests
 * the nodes' memory limits. It has its own session and acknowledges in batches.
 */
final class BacklogConsumer implements MessageListener {
    private static final int BATCH_MESSAGES_MAX = 50;
    private static final int BATCH_BYTES_MAX = 256 << 10;

    /**
     * The prefetch limit for all consumers together, so that the prefetched messages fit into the heap of this process.
     */
    private static final int PREFETCH_BYTES_TOTAL = 64 << 20;

    private static final int PREFETCH_BYTES_MAX = 1 << 20;
    private static final int MESSAGE_OVERHEAD_BYTES = 1024;

    private final BacklogClients clients;
    private final BacklogQueue queue;
    private int batchMessages;
    private int batchBytes;

    private BacklogConsumer(BacklogClients clients, BacklogQueue queue) {
        this.clients = clients;
        this.queue = queue;
    }

    static JmsProtocol.Prefetch prefetch(BacklogSize size) {
        var bytes = Math.min(PREFETCH_BYTES_MAX, PREFETCH_BYTES_TOTAL / size.queues());
        return new JmsProtocol.Prefetch(bytes, 1 + bytes / (size.largestBodyBytes() + MESSAGE_OVERHEAD_BYTES));
    }

    /** Attaches a consumer to each of the queues, and starts them together. */
    static void startAll(BacklogClients clients, Connection connection, List<BacklogQueue> queues) throws JMSException {
        for (var queue : queues) {
            var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            session.createConsumer(session.createQueue(queue.name()))
                    .setMessageListener(new BacklogConsumer(clients, queue));
        }
        connection.start();
    }

    @Override
    public void onMessage(Message message) {
        try {
            var body = Objects.requireNonNullElse(message.getBody(byte[].class), new byte[0]);
            queue.receive(body);
            batchMessages++;
            batchBytes += body.length;
            if (batchMessages == BATCH_MESSAGES_MAX
                    || batchBytes >= BATCH_BYTES_MAX
                    || queue.received() == queue.messages()) {
                message.acknowledge();
                batchMessages = 0;
                batchBytes = 0;
            }
        } catch (JMSException | RuntimeException e) {
            clients.fail(e);
        }
    }
}
