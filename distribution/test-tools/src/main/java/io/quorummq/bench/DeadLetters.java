/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.config.Port;
import io.quorummq.core.thread.Poller;
import io.quorummq.localcluster.LocalCluster;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.message.JmsMessageSupport;

/** Fills the default dead-letter queue from many queues, whose consumers reject every message. */
final class DeadLetters {
    static final int PER_QUEUE = 100;

    private static final String QUEUE = "DLQ";
    private static final int CONNECTIONS = 4;
    private static final int PROGRESS_QUEUES = 500;
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(500);

    private final LocalCluster cluster;
    private final ManyQueues sources;
    private final int messageBytes;

    DeadLetters(LocalCluster cluster, int messages, int messageBytes) {
        this.cluster = cluster;
        this.sources = new ManyQueues(messages / PER_QUEUE);
        this.messageBytes = messageBytes;
    }

    /** Each queue gets its messages before it has a consumer, so the broker may page them. */
    void fill(Consumer<String> progress) throws Exception {
        var leader = cluster.awaitLeader(WAIT_MAX);
        try (var cmq = cluster.cmq(leader)) {
            sources.create(cmq, progress);
        }
        var login = cluster.access().credential();
        var factory = new JmsConnectionFactory(login.secretId(), login.secretKey(), "amqp://" + leader.at(Port.AMQP));
        var names = sources.names();
        // Each worker keeps one connection, so it takes the queues from a counter.
        var next = new AtomicInteger();
        ManyQueues.inParallel(Collections.nCopies(CONNECTIONS, factory), each -> {
            try (var connection = each.createConnection()) {
                connection.start();
                for (int index; (index = next.getAndIncrement()) < names.size(); ) {
                    send(connection, names.get(index));
                    reject(connection, names.get(index));
                    if (index > 0 && index % PROGRESS_QUEUES == 0) {
                        progress.accept(String.format(Locale.ROOT, "%,d messages rejected", index * PER_QUEUE));
                    }
                }
            }
        });
        requireAll();
    }

    private void send(Connection connection, String queue) throws JMSException {
        try (var session = connection.createSession(Session.SESSION_TRANSACTED)) {
            var producer = session.createProducer(session.createQueue(queue));
            for (var i = 0; i < PER_QUEUE; i++) {
                var message = session.createBytesMessage();
                message.writeBytes(new byte[messageBytes]);
                producer.send(message);
            }
            session.commit();
        }
    }

    private static void reject(Connection connection, String queue) throws JMSException, IOException {
        try (var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE)) {
            var consumer = session.createConsumer(session.createQueue(queue));
            for (var i = 1; i <= PER_QUEUE; i++) {
                var message = consumer.receive(WAIT_MAX.toMillis());
                if (message == null) {
                    throw new IOException("queue " + queue + " has not delivered its message " + i + " after "
                            + WAIT_MAX.toSeconds() + " s");
                }
                if (i == PER_QUEUE) {
                    // The outcome applies to all messages of the session.
                    message.setIntProperty(JmsMessageSupport.JMS_AMQP_ACK_TYPE, JmsMessageSupport.REJECTED);
                    message.acknowledge();
                }
            }
        }
    }

    /** Fails unless the dead-letter queue counts every message. A new leader first recounts its pages. */
    void requireAll() throws IOException, InterruptedException {
        long expected = sources.names().size() * (long) PER_QUEUE;
        try (var cmq = cluster.cmq(cluster.awaitLeader(WAIT_MAX))) {
            long count = Poller.SYSTEM.poll(
                    WAIT_MAX,
                    POLL,
                    () -> cmq.queueAttributes(QUEUE).join().activeMessages(),
                    found -> found == expected);
            if (count != expected) {
                throw new IOException(
                        "queue " + QUEUE + " has " + count + " messages, but " + expected + " were rejected");
            }
        }
    }
}
