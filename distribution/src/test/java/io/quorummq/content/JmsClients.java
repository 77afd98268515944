/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import io.quorummq.config.Port;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.queues.TestNode;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.jspecify.annotations.Nullable;

/** A session of each JMS library: Qpid JMS, the Artemis client and that of ActiveMQ Classic. */
final class JmsClients implements AutoCloseable {
    static final List<Wire> WIRES = List.of(Wire.AMQP, Wire.CORE, Wire.OPENWIRE);

    private final List<Connection> connections = new ArrayList<>();
    private final Map<Wire, Session> sessions = new EnumMap<>(Wire.class);
    private final Map<Wire, MessageProducer> producers = new EnumMap<>(Wire.class);

    JmsClients(TestNode node) throws JMSException {
        var endpoint = "://127.0.0.1:" + node.port(Port.CORE);
        for (var wire : WIRES) {
            var factory = switch (wire) {
                case AMQP ->
                    new JmsConnectionFactory("amqp" + endpoint + "?jms.forceSyncSend=true&jms.validateSelector=false");
                case CORE ->
                    new ActiveMQConnectionFactory(
                            "tcp" + endpoint + "?blockOnNonDurableSend=true&compressLargeMessage=true");
                default ->
                    ClassicClient.at("tcp" + endpoint
                            + "?jms.alwaysSyncSend=true&jms.watchTopicAdvisories=false&jms.useCompression=true");
            };
            var connection = factory.createConnection(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey());
            connections.add(connection);
            connection.setClientID(UUID.randomUUID().toString());
            connection.start();
            sessions.put(wire, connection.createSession(false, Session.AUTO_ACKNOWLEDGE));
            producers.put(wire, session(wire).createProducer(null));
        }
    }

    Session session(Wire wire) {
        return sessions.get(wire);
    }

    MessageProducer producer(Wire wire) {
        return producers.get(wire);
    }

    List<Message> browse(Wire wire, String queue, @Nullable String selector) throws JMSException {
        try (var browser = session(wire).createBrowser(session(wire).createQueue(queue), selector)) {
            return Collections.list((Enumeration<?>) browser.getEnumeration()).stream()
                    .map(Message.class::cast)
                    .toList();
        }
    }

    static Message receive(MessageConsumer consumer) throws JMSException {
        return Objects.requireNonNull(consumer.receive(30_000), "no message has arrived");
    }

    @Override
    public void close() throws JMSException {
        for (var connection : connections) {
            connection.close();
        }
    }
}
