/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A JMS producer of the benchmark that sends persistent messages to its queues round-robin or to a topic, with a
 * window of unconfirmed sends.
 */
final class JmsProducer extends ThreadWorker {
    private static final long CONFIRM_SECONDS_MAX = 30;

    private final Connection connection;
    private final Session session;
    private final List<MessageProducer> producers = new ArrayList<>();
    private final RoundContext load;
    private final int index;
    private final Semaphore window;
    private final boolean delayed;
    private @Nullable Destination replyTo;
    private volatile boolean broken;

    JmsProducer(Connection connection, RoundContext load, int index) throws JMSException {
        super("producer-" + index, load.meter());
        this.connection = connection;
        this.session = connection.createSession(Session.AUTO_ACKNOWLEDGE);

        this.load = load;
        this.index = index;
        this.delayed = load.delays().range().isPresent();
        this.window = new Semaphore(load.settings().outstanding());
        for (var queue : load.settings().queuesOf(index, load.settings().producers())) {
            var producer = session.createProducer(
                    load.pattern() == BenchPattern.TOPIC
                            ? session.createTopic(load.ownDestination())
                            : session.createQueue(queue));
            producer.setDeliveryMode(DeliveryMode.PERSISTENT);
            producers.add(producer);
        }
    }

    /** Turns the messages into requests that name the given reply queue. Called before the producer starts. */
    JmsProducer withReplyTo(Destination replies) {
        replyTo = replies;
        return this;
    }

    @Override
    void work() throws Exception {
        var schedule = load.schedule(index, 1);
        int outstanding = load.settings().outstanding();
        for (long number = 0; !broken; number++) {
            if (outstanding > 1) {
                window.acquire();
            }
            load.awaitRoom(index);
            long due = schedule.due(number, load.clock().now());
            if (load.grant(1, due) == 0) {
                window.release(outstanding > 1 ? 1 : 0);
                break;
            }
            load.clock().waitUntil(due);
            send(number, due, outstanding > 1);
        }
        if (!window.tryAcquire(outstanding, CONFIRM_SECONDS_MAX, TimeUnit.SECONDS)) {
            throw new IllegalStateException("some sends are still unconfirmed after " + CONFIRM_SECONDS_MAX + " s");
        }
    }

    private void send(long number, long due, boolean async) throws JMSException {
        var producer = producers.get((int) (number % producers.size()));
        var timing = load.timing(index, number, 1, due);
        var message = message(session, load.settings(), load.body(index, number, timing));
        if (replyTo != null) {
            message.setJMSReplyTo(replyTo);
        }
        if (delayed) {
            producer.setDeliveryDelay(timing.delay().toMillis());
        }
        if (async) {
            producer.send(message, new SendCompletionListener(number, due));
        } else {
            producer.send(message);
            load.confirmed(index, number, due);
        }
    }

    static Message message(Session session, BenchSettings settings, String body) throws JMSException {
        if (settings.text()) {
            return session.createTextMessage(body);
        }
        var message = session.createBytesMessage();
        message.writeBytes(body.getBytes(US_ASCII));
        return message;
    }

    @Override
    void release() throws JMSException {
        connection.close();
    }

    /** Handles the completion of one asynchronous send. The JMS client calls it on its own thread. */
    private final class SendCompletionListener implements CompletionListener {
        private final long number;
        private final long due;

        private SendCompletionListener(long number, long due) {
            this.number = number;
            this.due = due;
        }

        @Override
        public void onCompletion(Message message) {
            load.confirmed(index, number, due);
            window.release();
        }

        @Override
        public void onException(Message message, Exception failure) {
            broken = true;
            failed(failure);
            window.release();
        }
    }
}
