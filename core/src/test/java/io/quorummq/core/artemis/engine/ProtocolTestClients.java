/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.message.Delivery;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/**
 * One test client for each protocol, built with the library that real users would use. All of them share the same
 * queues.
 */
public final class ProtocolTestClients implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final TestEngine engine;
    private final Map<Protocol, Connection> connections = new EnumMap<>(Protocol.class);

    /** The protocol of a test client: CMQ, or JMS over the core protocol or AMQP. */
    public enum Protocol {
        CMQ,
        CORE,
        AMQP
    }

    public ProtocolTestClients(TestEngine engine) throws JMSException {
        this.engine = engine;
        connections.put(Protocol.CORE, engine.core());
        connections.put(Protocol.AMQP, engine.amqp());
    }

    public Session session(Protocol protocol) throws JMSException {
        return session(protocol, Session.AUTO_ACKNOWLEDGE);
    }

    public Session session(Protocol protocol, int mode) throws JMSException {
        return connection(protocol).createSession(mode == Session.SESSION_TRANSACTED, mode);
    }

    public Connection connection(Protocol protocol) {
        var connection = connections.get(protocol);
        if (connection == null) {
            throw new IllegalArgumentException("no JMS client speaks " + protocol);
        }
        return connection;
    }

    /** Sends a text message. For CMQ, the queue must already exist. */
    public void send(Protocol protocol, String queue, String text) throws JMSException {
        if (protocol == Protocol.CMQ) {
            engine.sendTo(queue, text, Duration.ZERO);
        } else {
            send(protocol, queue, session -> session.createTextMessage(text), producer -> {});
        }
    }

    /** Sends a message that is created from a JMS session. */
    public Message send(Protocol protocol, String queue, TestMessageFactory making) throws JMSException {
        return send(protocol, queue, making, producer -> {});
    }

    public Message send(Protocol protocol, String queue, TestMessageFactory making, ProducerCustomizer setting)
            throws JMSException {
        try (var session = session(protocol);
                var producer = session.createProducer(session.createQueue(queue))) {
            setting.set(producer);
            var message = making.make(session);
            producer.send(message);
            return message;
        }
    }

    /** Receives and deletes one text message. */
    public String receive(Protocol protocol, String queue) throws JMSException {
        return protocol == Protocol.CMQ
                ? receiveCmq(queue).body()
                : receiveJms(protocol, queue, TextMessage.class).getText();
    }

    public Delivery receiveCmq(String queue) {
        var received = engine.receiveFrom(queue, 1, PATIENCE);
        if (received.isEmpty()) {
            throw new AssertionError("nothing came out of " + queue);
        }
        engine.delete(queue, received.get(0));
        return received.get(0);
    }

    public <M extends Message> M receiveJms(Protocol protocol, String queue, Class<M> kind) throws JMSException {
        try (var session = session(protocol);
                var consumer = session.createConsumer(session.createQueue(queue))) {
            var message = consumer.receive(PATIENCE.toMillis());
            if (message == null) {
                throw new AssertionError("nothing came out of " + queue);
            }
            return kind.cast(message);
        }
    }

    /** Returns whether a JMS consumer receives nothing within a short wait. */
    public boolean isEmpty(Protocol protocol, String queue) throws JMSException {
        try (var session = session(protocol);
                var consumer = session.createConsumer(session.createQueue(queue))) {
            return consumer.receive(200) == null;
        }
    }

    @Override
    public void close() throws JMSException {
        for (var connection : connections.values()) {
            connection.close();
        }
    }

    /** Creates a message with the given session's JMS provider. */
    @FunctionalInterface
    public interface TestMessageFactory {
        Message make(Session session) throws JMSException;
    }

    /** Configures a producer before it sends. */
    @FunctionalInterface
    public interface ProducerCustomizer {
        void set(MessageProducer producer) throws JMSException;
    }
}
