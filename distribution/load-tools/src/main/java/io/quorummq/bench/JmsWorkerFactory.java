/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.util.List;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Creates benchmark producers and consumers that use JMS over the core protocol or AMQP. Each worker has its own
 * connection, session and thread. The broker creates the queues automatically.
 */
final class JmsWorkerFactory implements BenchWorkerFactory {
    private static final int CONFIRMATION_WINDOW_BYTES = 10 << 20;

    private final ConnectionFactory producers;
    private final ConnectionFactory consumers;
    private final BenchTarget target;
    private final RoundContext load;

    JmsWorkerFactory(BenchTarget target, RoundContext load) {
        if (target.protocol() == BenchTarget.Protocol.AMQP) {
            this.producers = new JmsConnectionFactory(target.uri());
            this.consumers = producers;
        } else {
            this.producers = withConfirmationWindow(target.uri());
            this.consumers = new ActiveMQConnectionFactory(target.uri());
        }
        this.target = target;
        this.load = load;
    }

    /**
     * Creates a connection factory with a confirmation window, for producers. Without one, the core client calls a
     * completion listener as soon as the message is written rather than when the broker has it, so the benchmark would
     * measure its own sockets and count unconfirmed messages. Consumers do not use a window, because the broker would
     * have to buffer the same amount of sent data.
     */
    private static ConnectionFactory withConfirmationWindow(String uri) {
        var factory = new ActiveMQConnectionFactory(uri);
        if (factory.getConfirmationWindowSize() < 0) {
            factory.setConfirmationWindowSize(CONFIRMATION_WINDOW_BYTES);
        }
        return factory;
    }

    @Override
    public void prepare() {
        // The broker creates a queue automatically when a JMS producer or consumer refers to it.
    }

    @Override
    public BenchWorker producer(int index) throws JMSException {
        return new JmsProducer(connected(producers), load, index);
    }

    @Override
    public BenchWorker consumer(int index) throws JMSException {
        var queues = load.settings().queuesOf(index, load.settings().consumers());
        return queues.size() == 1
                ? new JmsConsumer(connected(consumers), load, index)
                : new JmsMultiQueueConsumer(connected(consumers), load, index, queues);
    }

    @Override
    public String describeUnconsumed() {
        return "left in the queue";
    }

    @Override
    public void close() {
        for (var factory : List.of(producers, consumers)) {
            if (factory instanceof ActiveMQConnectionFactory core) {
                core.close();
            }
        }
    }

    private Connection connected(ConnectionFactory factory) throws JMSException {
        var login = target.login();
        var connection = login.isPresent()
                ? factory.createConnection(login.get().secretId(), login.get().secretKey())
                : factory.createConnection();
        try {
            connection.start();
            return connection;
        } catch (JMSException e) {
            connection.close();
            throw e;
        }
    }
}
