/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.thread.Threads;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Sends ascending numbers over AMQP, each to several queues in one transaction. It connects without failover and never
 * repeats a number, so no fault explains a duplicate.
 */
final class SequenceProducer implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration STOP_MAX = Duration.ofSeconds(30);
    private static final String TIMEOUTS = "?transport.connectTimeout=2000&jms.connectTimeout=5000"
            + "&jms.requestTimeout=10000&jms.sendTimeout=10000&jms.closeTimeout=1000";

    private final LocalCluster cluster;
    private final Credential login;
    private final List<String> queues;
    private final BitSet confirmed = new BitSet();
    private final Thread thread;
    private volatile boolean isClosed;
    private volatile String lastFailure = "none";
    private int next;

    SequenceProducer(LocalCluster cluster, Credential login, List<String> queues) {
        this.cluster = cluster;
        this.login = login;
        this.queues = List.copyOf(queues);
        this.thread = Threads.factory("sequence-producer").newThread(this::run);
    }

    void start() {
        thread.start();
    }

    private void run() {
        for (var connections = 0; !isClosed; connections++) {
            var nodes = cluster.nodes();
            try {
                sendThrough(nodes.get(connections % nodes.size()));
            } catch (JMSException | RuntimeException e) {
                lastFailure = e.toString();
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private void sendThrough(LocalNode node) throws JMSException {
        try (var connection = new JmsConnectionFactory("amqp://" + node.at(Port.AMQP) + TIMEOUTS)
                .createConnection(login.secretId(), login.secretKey())) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var producers = new ArrayList<MessageProducer>();
            for (var queue : queues) {
                producers.add(session.createProducer(
                        session.createQueue(login.tenant().addressOf(queue))));
            }
            while (!isClosed) {
                var number = next++;
                for (var producer : producers) {
                    producer.send(session.createTextMessage(Integer.toString(number)));
                }
                session.commit();
                confirm(number);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private synchronized void confirm(int number) {
        confirmed.set(number);
    }

    /** Returns the numbers whose transactions have been confirmed so far. */
    synchronized BitSet confirmed() {
        return (BitSet) confirmed.clone();
    }

    boolean isClosed() {
        return isClosed;
    }

    String lastFailure() {
        return lastFailure;
    }

    /** Stops the producer after its current transaction. */
    @Override
    public void close() {
        isClosed = true;
        try {
            thread.join(STOP_MAX.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
