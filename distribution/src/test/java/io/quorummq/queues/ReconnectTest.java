/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.jms.QuorumMqConnectionFactory;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.openwire.JmsNamespaceProxy;
import io.quorummq.queues.SharedTenantNode.Jms;
import io.quorummq.system.LossyProxy;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests clients that reconnect while the broker still has their previous connection, which never times out here. */
@Tag("slow")
final class ReconnectTest {
    private static SharedTenantNode shared;
    private static SharedTenantNode.User user;
    private static SharedTenantNode.User tenantUser;

    private final String name = "r" + UUID.randomUUID().toString().substring(0, 8);
    private final List<Flow> flows = new ArrayList<>();
    private LossyProxy proxy;

    private record Flow(Destination destination, MessageConsumer consumer) {}

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        shared = new SharedTenantNode(
                directory,
                xml -> xml.replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP;amqpIdleTimeout=600000;")
                        .replace("</address-settings>", """
                                <address-setting match="*.*.exclusive"><default-exclusive-queue>true</default-exclusive-queue></address-setting>
                                <address-setting match="*.*.single"><default-max-consumers>1</default-max-consumers></address-setting>
                                </address-settings>"""));
        user = shared.user("default", "");
        tenantUser = shared.tenant("");
    }

    @BeforeEach
    void startProxy() throws IOException {
        proxy = new LossyProxy(shared.node.port(Port.CORE));
    }

    @AfterEach
    void closeClients() throws Exception {
        shared.closeClients();
        proxy.close();
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    @ParameterizedTest
    @CsvSource({"CORE,false", "CORE,true", "OPENWIRE,false", "OPENWIRE,true", "AMQP,false", "AMQP,true"})
    void allConsumersReturnAndTheClientIdStaysTaken(Jms client, boolean isInTenant) throws Exception {
        var owner = isInTenant ? tenantUser : user;
        // Each address has three words. Qpid JMS adds the tenant by itself.
        var prefix = !isInTenant ? "app." + name : client == Jms.AMQP ? name : owner.address(name);
        try (var connection = factoryOf(client, isInTenant).createConnection(owner.id, SharedTenantNode.KEY)) {
            connection.setClientID(name);
            var session = sessionOf(connection);
            var topic = session.createTopic(prefix + ".topic");
            consume(connection, topic, session.createTemporaryQueue(), session.createTemporaryTopic());
            for (var kind : List.of(".grouped", ".exclusive", ".single")) {
                consume(connection, session.createQueue(prefix + kind));
            }
            flows.add(new Flow(topic, session.createDurableSubscriber(topic, "durable")));
            if (client != Jms.OPENWIRE) {
                flows.add(new Flow(topic, session.createSharedConsumer(topic, "shared")));
            }

            assertFlowsSurviveReconnects(connection);

            await().atMost(Duration.ofMinutes(1)).dontCatchUncaughtExceptions().untilAsserted(() -> {
                try (var duplicate = owner.connect(client)) {
                    assertThatThrownBy(() -> duplicate.setClientID(name)).isInstanceOf(InvalidClientIDException.class);
                }
            });
        }
    }

    @Test
    void qpidJmsIsRecognizedByItsGeneratedClientId() throws Exception {
        var factory =
                new JmsConnectionFactory("failover:(amqp" + at() + "?amqp.idleTimeout=600000)?jms.sendTimeout=30000");
        try (var connection = factory.createConnection(user.id, SharedTenantNode.KEY)) {
            var session = sessionOf(connection);
            consume(connection, session.createQueue("app." + name + ".single"), session.createTemporaryQueue());

            assertFlowsSurviveReconnects(connection);
        }
    }

    @Test
    void anotherUserCannotReplaceAnAmqpConnection() throws Exception {
        var connection = user.connect(Jms.AMQP);
        consume(connection, sessionOf(connection).createTemporaryQueue());
        var other = shared.user("default", "");

        assertThatThrownBy(() -> other.session(Jms.AMQP, connection.getClientID()))
                .isInstanceOf(InvalidClientIDException.class);

        assertFlowsWork(sessionOf(connection), 0);
    }

    @Test
    void anotherUserOrAFailedLoginCannotReplaceAnOpenWireConnection() throws Exception {
        var first = user.connect(Jms.OPENWIRE);
        consume(first, sessionOf(first).createTemporaryQueue());
        var ofOther = shared.user("default", "").connect(Jms.OPENWIRE);
        var failing = user.connect(Jms.OPENWIRE);
        infoOf(failing).setPassword("wrong");
        for (var copy : List.of(ofOther, failing)) {
            infoOf(copy).setConnectionId(infoOf(first).getConnectionId());
            infoOf(copy).setFailoverReconnect(true);
        }

        assertThatThrownBy(failing::start).isInstanceOf(JMSException.class);
        var session = sessionOf(ofOther);
        session.createConsumer(session.createQueue(name));

        assertFlowsWork(sessionOf(first), 0);
    }

    private static ConnectionInfo infoOf(Connection connection) throws ReflectiveOperationException {
        var classic = JmsNamespaceProxy.of(connection);
        return (ConnectionInfo)
                classic.getClass().getMethod("getConnectionInfo").invoke(classic);
    }

    @Test
    void stompSubscriberIsServedBesideItsPreviousConnectionAndInheritsItsMessages() throws Exception {
        var topic = "destination:/topic/" + name;
        var subscribe = "SUBSCRIBE id:1 ack:client durable-subscription-name:durable " + topic;
        try (var previous = new StompTestClient(proxy.port());
                var current = new StompTestClient(shared.node.port(Port.CORE))) {
            previous.connect(user.id, "1.2", "client-id:" + name);
            previous.confirm(subscribe);
            previous.send(topic, "held");
            previous.receive();
            proxy.dropClients();

            current.connect(user.id, "1.2", "client-id:" + name);
            current.confirm(subscribe);
            proxy.close();

            assertThat(current.receive().getBody()).isEqualTo("held");
        }
    }

    private String at() {
        return "://" + proxy.at();
    }

    private ConnectionFactory factoryOf(Jms client, boolean isInTenant) {
        return switch (client) {
            case CORE -> new ActiveMQConnectionFactory("tcp" + at() + "?reconnectAttempts=-1&connectionTTL=600000");
            case AMQP ->
                new QuorumMqConnectionFactory("quorummq" + at() + "?amqp.idleTimeout=600000&jms.sendTimeout=30000");
            case OPENWIRE ->
                ClassicClient.at("failover:(tcp" + at()
                        + "?wireFormat.maxInactivityDuration=600000)?jms.watchTopicAdvisories=" + !isInTenant);
        };
    }

    private static Session sessionOf(Connection connection) throws JMSException {
        connection.start();
        return connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
    }

    private void consume(Connection connection, Destination... destinations) throws JMSException {
        for (var destination : destinations) {
            flows.add(new Flow(destination, sessionOf(connection).createConsumer(destination)));
        }
    }

    private void assertFlowsSurviveReconnects(Connection connection) throws Exception {
        var sender = sessionOf(connection);
        assertFlowsWork(sender, 0);
        for (var round = 1; round <= 2; round++) {
            var before = proxy.accepted();
            proxy.dropClients();
            await().atMost(Duration.ofMinutes(1)).until(() -> proxy.accepted() > before);
            assertFlowsWork(sender, round);
        }
    }

    /** Sends repeatedly, because a subscription misses what is sent before it is restored. The group sticks to one consumer. */
    private void assertFlowsWork(Session sender, int round) {
        for (var flow : flows) {
            await("message " + round + " from " + flow.destination())
                    .atMost(Duration.ofMinutes(1))
                    .pollDelay(Duration.ZERO)
                    .dontCatchUncaughtExceptions()
                    .ignoreExceptionsInstanceOf(JMSException.class)
                    .until(() -> sendAndReceive(sender, flow, round));
        }
    }

    private static boolean sendAndReceive(Session sender, Flow flow, int round) throws JMSException {
        var message = sender.createMessage();
        message.setIntProperty("round", round);
        message.setStringProperty("JMSXGroupID", "group");
        try (var producer = sender.createProducer(flow.destination())) {
            producer.send(message);
        }
        do {
            message = flow.consumer().receive(500);
        } while (message != null && message.getIntProperty("round") != round);
        return message != null;
    }
}
