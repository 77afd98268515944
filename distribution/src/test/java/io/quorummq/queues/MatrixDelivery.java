/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A message as a client finally received it, with its delivery count at that time. */
record MatrixDelivery(String text, int attempts) {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final int BATCH = 16;
    private static final int SHOWN = 60;

    /**
     * Receives all messages of a queue with the client that matches its origin. Waits for the expected number and then
     * checks for more.
     */
    static List<MatrixDelivery> all(MatrixClients clients, QueueOrigin origin, String queue, int expected)
            throws JMSException {
        if (origin.usesCmq()) {
            return overCmq(clients, queue, expected);
        }
        try (var session = origin.jms(clients).session();
                var consumer = session.createConsumer(session.createQueue(queue))) {
            return all(consumer, expected);
        }
    }

    /** Receives all messages of a durable subscription. */
    static List<MatrixDelivery> ofSubscription(MatrixClients clients, String topic, int expected) throws JMSException {
        try (Session session = clients.core().session();
                var consumer = session.createSharedDurableConsumer(session.createTopic(topic), topic + "-subscriber")) {
            return all(consumer, expected);
        }
    }

    private static List<MatrixDelivery> all(MessageConsumer consumer, int expected) throws JMSException {
        var all = new ArrayList<MatrixDelivery>();
        for (var message = next(consumer, expected > 0);
                message != null;
                message = next(consumer, all.size() < expected)) {
            all.add(new MatrixDelivery(message.getBody(String.class), message.getIntProperty("JMSXDeliveryCount")));
        }
        return all;
    }

    private static Message next(MessageConsumer consumer, boolean isExpected) throws JMSException {
        return isExpected ? consumer.receive(PATIENCE.toMillis()) : consumer.receiveNoWait();
    }

    private static List<MatrixDelivery> overCmq(MatrixClients clients, String queue, int expected) {
        var all = new ArrayList<MatrixDelivery>();
        while (true) {
            var wait = all.size() < expected ? PATIENCE : Duration.ZERO;
            var batch = clients.cmq().batchReceiveMessage(queue, BATCH, wait).join();
            if (batch.isEmpty()) {
                return all;
            }
            batch.forEach(message -> all.add(new MatrixDelivery(message.body(), message.dequeueCount())));
        }
    }

    @Override
    public String toString() {
        return abbreviate(text) + " (" + attempts + ")";
    }

    static String abbreviate(String text) {
        return text.length() < SHOWN ? text : text.substring(0, SHOWN) + "... of " + text.length();
    }
}
