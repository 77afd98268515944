/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.util.List;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/** JMS over core or AMQP: a connection, a session and a thread for each worker; the broker makes the queues. */
final class JmsWorkers implements Workers {
    private static final int CONFIRMATION_WINDOW_BYTES = 10 << 20;

    private final ConnectionFactory producers;
    private final ConnectionFactory consumers;
    private final Target target;
    private final Load load;

    JmsWorkers(Target target, Load load) {
        if (target.protocol() == Target.Protocol.AMQP) {
            this.producers = new JmsConnectionFactory(target.uri());
            this.consumers = producers;
        } else {
            this.producers = confirming(target.uri());
            this.consumers = new ActiveMQConnectionFactory(target.uri());
        }
        this.target = target;
        this.load = load;
    }

    /**
     * The core client calls a completion listener as soon as the message is written, not when the broker has it, unless
     * there is a confirmation window: a bench without one would measure its own sockets and count unconfirmed messages. For a consumer
     * the broker would have to keep as much of what it has sent.
     */
    private static ConnectionFactory confirming(String uri) {
        var factory = new ActiveMQConnectionFactory(uri);
        if (factory.getConfirmationWindowSize() < 0) {
            factory.setConfirmationWindowSize(CONFIRMATION_WINDOW_BYTES);
        }
        return factory;
    }

    @Override
    public void prepare() {
        // A JMS producer's or consumer's queue is made by the broker when the worker names it.
    }

    @Override
    public Worker producer(int index) throws JMSException {
        return new JmsProducer(connected(producers), load, index);
    }

    @Override
    public Worker consumer(int index) throws JMSException {
        var queues = load.settings().queuesOf(index, load.settings().consumers());
        return queues.size() == 1
                ? new JmsConsumer(connected(consumers), load, index)
                : new JmsListener(connected(consumers), load, index, queues);
    }

    @Override
    public String fate() {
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
