/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a durable subscription keeps its backlog when an application moves to or from ActiveMQ Classic. */
final class OpenWireSubscriptionTest {
    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    private static final long PATIENCE = 20_000;

    private static Connection connect(String library, String clientId) throws JMSException {
        var address = "127.0.0.1:" + NODE.port();
        ConnectionFactory factory = switch (library) {
            case "classic" -> ClassicClient.at("tcp://" + address);
            case "core" -> new ActiveMQConnectionFactory("tcp://" + address);
            default -> new JmsConnectionFactory("amqp://" + address);
        };
        var connection = factory.createConnection(
                SharedOpenWireNode.CREDENTIAL.secretId(), SharedOpenWireNode.CREDENTIAL.secretKey());
        connection.setClientID(clientId);
        connection.start();
        return connection;
    }

    @ParameterizedTest
    @CsvSource({"classic, qpid, false", "qpid, classic, false", "core, classic, true", "classic, core, true"})
    void otherLibraryResumesAndEndsTheSubscription(String first, String second, boolean noLocal) throws Exception {
        var name = "moved." + first + "." + second;
        try (var connection = connect(first, name)) {
            var session = connection.createSession();
            session.createDurableSubscriber(
                    session.createTopic(name), "d", "JMSPriority > 2 AND JMSMessageID <> 'x'", noLocal);
        }
        try (var connection = NODE.core()) {
            var session = connection.createSession();
            session.createProducer(session.createTopic(name)).send(session.createTextMessage("waiting"));
        }

        try (var connection = connect(second, name)) {
            var session = connection.createSession();
            try (var subscriber = session.createDurableSubscriber(
                    session.createTopic(name), "d", "(JMSPriority>2) and JMSMessageID<>'x'", noLocal)) {
                assertThat(subscriber.receive(PATIENCE)).isNotNull();
            }
            session.unsubscribe("d");
            assertThatThrownBy(() -> session.unsubscribe("d")).isInstanceOf(JMSException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"namesake, namesakes, namesakes-other", "neighbor, neighbors, neighbors"})
    void otherClientLeavesANamesakeAlone(String clientId, String ownTopic, String otherTopic) throws Exception {
        try (var first = connect("qpid", clientId);
                var second = connect("classic", clientId + ".eu")) {
            var session = first.createSession();
            var topic = session.createTopic(ownTopic);
            session.createDurableSubscriber(topic, "eu.orders").close();
            session.createProducer(topic).send(session.createTextMessage("waiting"));

            var other = second.createSession();
            other.createDurableSubscriber(other.createTopic(otherTopic), "orders", "JMSPriority > 2", false);

            assertThat(session.createDurableSubscriber(topic, "eu.orders").receive(PATIENCE))
                    .isNotNull();
        }
    }
}
