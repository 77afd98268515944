/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Fills queues over one connection with asynchronous sends, to build the large message backlog with which the
 * fault-injection test tests the nodes' memory limits. It serves the queues round-robin, so
 * that all grow at the same time.
 */
final class BacklogProducer implements BacklogClients.Client {
    private static final int UNCONFIRMED_BYTES_MAX = 2 << 20;
    private static final int UNCONFIRMED_MESSAGES_MAX = 1000;
    private static final int POLL_MILLIS = 100;

    private final BacklogClients clients;
    private final List<BacklogQueue> queues;
    private final Semaphore window;
    private final int messagesPerTurn;

    BacklogProducer(BacklogClients clients, List<BacklogQueue> queues, BacklogSize size) {
        this.clients = clients;
        this.queues = List.copyOf(queues);
        var unconfirmed = Math.min(UNCONFIRMED_MESSAGES_MAX, 1 + UNCONFIRMED_BYTES_MAX / size.largestBodyBytes());
        this.window = new Semaphore(unconfirmed);
        this.messagesPerTurn = 1 + unconfirmed / 4;
    }

    @Override
    public void run(Connection connection) throws JMSException, InterruptedException {
        var session = connection.createSession();
        var producer = session.createProducer(null);
        var next = queues.stream().mapToLong(BacklogQueue::confirmed).toArray();
        var hasMore = true;
        while (hasMore && !clients.isOver()) {
            hasMore = false;
            for (var i = 0; i < next.length; i++) {
                next[i] = sendTurn(session, producer, queues.get(i), next[i]);
                hasMore |= next[i] < queues.get(i).messages();
            }
        }
    }

    /**
     * Sends the next group of messages to one queue, and returns the sequence number of the first message that was not
     * sent.
     */
    private long sendTurn(Session session, MessageProducer producer, BacklogQueue queue, long first)
            throws JMSException, InterruptedException {
        var destination = session.createQueue(queue.name());
        if (first == 0) {
            session.createProducer(destination).close(); // This creates the queue.
        }
        var end = Math.min(queue.messages(), first + messagesPerTurn);
        var sequence = first;
        while (sequence < end && !clients.isOver()) {
            if (window.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                var message = session.createBytesMessage();
                message.writeBytes(queue.body(sequence));
                producer.send(destination, message, confirmation(queue, sequence++));
            }
        }
        return sequence;
    }

    private CompletionListener confirmation(BacklogQueue queue, long sequence) {
        return new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                queue.confirm(sequence);
                window.release();
            }

            @Override
            public void onException(Message message, Exception cause) {
                clients.fail(cause);
            }
        };
    }
}
