/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.GatewayClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.RawMqttClient;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.feature.management.MessageSelector;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.jms.management.JMSManagementHelper;
import org.apache.qpid.protonj2.client.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends the texts that clients choose at their limits and far beyond, while another client keeps working. */
@Timeout(120)
final class ClientTextTest {
    private static final int NAME_MAX = 2_048;
    private static final int SELECTOR_MAX = 131_072;

    /** Plain text, line breaks and combining marks. */
    private static final List<String> FILLERS = List.of("x", "\u2028", "\u0301\u0323");

    private static final String EXPENSIVE = "note LIKE '" + "%_".repeat(12) + "%z'";

    @TempDir
    Path home;

    /** A text, its limit, and a request that carries it and throws if it is rejected. */
    private record Case(String name, int limit, Request request) {
        @Override
        public String toString() {
            return name;
        }
    }

    private interface Request {
        void send(TestEngine engine, String text) throws Exception;
    }

    private interface SubscriptionRequest {
        MessageConsumer send(Session session) throws JMSException;
    }

    private interface SessionRequest {
        void send(Session session, String text) throws JMSException;
    }

    static Stream<Case> cases() {
        var cases = new ArrayList<Case>();
        for (var protocol : List.of("core", "AMQP")) {
            cases.add(named(
                    protocol + " queue",
                    jms(
                            protocol,
                            (session, text) -> session.createProducer(session.createQueue(text))
                                    .send(session.createMessage()))));
            cases.add(named(
                    protocol + " anonymous producer",
                    jms(
                            protocol,
                            (session, text) -> session.createProducer(null)
                                    .send(session.createTopic(text), session.createMessage()))));
            cases.add(named(
                    protocol + " topic",
                    jms(protocol, (session, text) -> session.createConsumer(session.createTopic(text)))));
            cases.add(named(
                    protocol + " subscription",
                    jms(
                            protocol,
                            (session, text) ->
                                    session.createSharedDurableConsumer(session.createTopic("news"), text))));
            cases.add(new Case(
                    protocol + " selector",
                    SELECTOR_MAX,
                    jms(
                            protocol,
                            (session, text) ->
                                    session.createConsumer(session.createQueue("selected"), "a = '" + text + "'"))));
        }
        cases.add(named("STOMP destination", ClientTextTest::stompSend));
        cases.add(named("MQTT client id", (engine, text) -> {
            try (var client = new RawMqttClient(engine, RawMqttClient.clean(MqttVersion.MQTT_5, text))) {
                requireThat(
                        client.returnCode() == MqttConnectReturnCode.CONNECTION_ACCEPTED,
                        client.connAckProperties().listAll());
            }
        }));
        cases.add(named("MQTT topic", (engine, text) -> {
            try (var client = new RawMqttClient(engine, RawMqttClient.clean(MqttVersion.MQTT_5, "client"))) {
                client.send(RawMqttClient.message(text, 1, "body").build());
                var response = client.read();
                requireThat(response.fixedHeader().messageType() == MqttMessageType.PUBACK, response);
            }
        }));
        cases.add(named("MQTT will", (engine, text) -> {
            var connect = RawMqttClient.clean(MqttVersion.MQTT_5, "client")
                    .willFlag(true)
                    .willTopic(text)
                    .willMessage(new byte[1]);
            try (var client = new RawMqttClient(engine, connect)) {
                requireThat(client.returnCode() == MqttConnectReturnCode.CONNECTION_ACCEPTED, client.returnCode());
                client.disconnect();
            }
        }));
        cases.add(named("MQTT topic filter", (engine, text) -> {
            try (var client = new RawMqttClient(engine, RawMqttClient.clean(MqttVersion.MQTT_5, "client"))) {
                var reasonCode = client.subscribe(text, 1);
                requireThat(reasonCode == 1, reasonCode);
            }
        }));
        return cases.stream();
    }

    private static Case named(String name, Request request) {
        return new Case(name, NAME_MAX, request);
    }

    private static Request jms(String protocol, SessionRequest request) {
        return (engine, text) -> {
            try (var connection = protocol.equals("core") ? engine.core() : engine.amqp()) {
                request.send(connection.createSession(), text);
            }
        };
    }

    private static void stompSend(TestEngine engine, String destination) throws IOException {
        try (var client = new GatewayClient(engine.port()).login()) {
            var frame = "SEND\ndestination:" + destination + "\nreceipt:1\n\nbody\0";
            var response =
                    client.write(new String(frame.getBytes(UTF_8), ISO_8859_1)).read();
            requireThat(response.strip().startsWith("RECEIPT"), response);
        }
    }

    private static void requireThat(boolean isAccepted, Object response) throws IOException {
        if (!isAccepted) {
            throw new IOException(response.toString());
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void textIsAcceptedUpToItsLimit(Case sent) throws Exception {
        try (var engine = TestEngine.withLimits(home)) {
            engine.create();
            for (var filler : FILLERS) {
                // Clients add their own characters to some names, and an AMQP frame has at most 128 KB.
                var repeats = Math.min((sent.limit() - 128) / filler.length(), 120_000 / filler.getBytes(UTF_8).length);
                sent.request().send(engine, "a" + filler.repeat(repeats) + "z");
                var queues = engine.used(ResourceLimit.QUEUES);

                assertThatThrownBy(() -> sent.request()
                                .send(engine, "a" + filler.repeat(10 * sent.limit() / filler.length()) + "z"))
                        .isInstanceOf(Exception.class);

                assertThat(engine.used(ResourceLimit.QUEUES)).isLessThanOrEqualTo(queues);
                engine.send("served");
                assertThat(engine.take("orders", 1)).containsExactly("served");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"x, 2049, name-length-max=2048", "a., 256, name-words-max=256", "#.a., 4, name-wildcards-max=3"})
    void errorNamesTheLimit(String part, int count, String limit) throws Exception {
        try (var engine = TestEngine.withLimits(home)) {
            for (var protocol : List.of("core", "AMQP")) {
                var subscribe = jms(protocol, (session, text) -> session.createConsumer(session.createTopic(text)));

                assertThatThrownBy(() -> subscribe.send(engine, part.repeat(count) + "z"))
                        .hasMessageContaining(limit);
            }
        }
    }

    @Test
    void subscriptionWithAListOf1800UuidsSurvivesARestart() throws Exception {
        var selector = IntStream.range(0, 1_800)
                .mapToObj(n -> "'" + new UUID(0, n) + "'")
                .collect(Collectors.joining(", ", "id IN (", ")"));
        try (var engine = TestEngine.withLimits(home)) {
            try (var connection = engine.amqp("reader")) {
                var session = connection.createSession();
                session.createDurableConsumer(session.createTopic("news"), "listed", selector, false);
            }
            engine.restart();

            try (var connection = engine.core("reader")) {
                var session = connection.createSession();
                var topic = session.createTopic("news");
                var message = session.createTextMessage("listed");
                message.setStringProperty("id", new UUID(0, 1_799).toString());
                session.createProducer(topic).send(message);
                assertThat(session.createDurableConsumer(topic, "listed", selector, false)
                                .receive(30_000))
                        .isNotNull();
            }
        }
    }

    @Test
    @Tag("slow")
    void amqpMessageIn70000FramesIsAccepted() throws Exception {
        var body = new byte[70_000 * 480];
        try (var engine = TestEngine.withBrokerXml(
                        home, xml -> xml.replace("protocols=", "maxFrameSize=512;protocols="));
                var client = new AmqpClient(engine)) {
            engine.create(QueueAttributes.UNSET);

            client.connection().openSender("orders").send(Message.create(body)).awaitAccepted(60, TimeUnit.SECONDS);

            assertThat(engine.counts("orders").active()).isOne();
        }
    }

    @Test
    void expensiveXpathIsRejectedUnlessItIsStored() throws Exception {
        var selector = "XPATH '//a[count(//a[count(//a) > 0]) > 0]'";
        try (var engine = TestEngine.withLimits(home)) {
            var stored = QueueConfiguration.of("stored").setRoutingType(RoutingType.ANYCAST);
            engine.server().createQueue(stored.setFilterString(selector));
            engine.restart();

            try (var clients = new ProtocolTestClients(engine)) {
                var session = clients.session(Protocol.CORE);
                assertThatThrownBy(() -> session.createConsumer(session.createQueue("orders"), selector))
                        .hasMessageContaining("xpath-cost-max=5");
                assertThatThrownBy(() -> MessageSelector.check("selector", selector))
                        .hasMessageContaining("cost of up to 5");
                clients.send(Protocol.AMQP, "stored", "<a/>");
                assertThat(clients.receive(Protocol.CORE, "stored")).isEqualTo("<a/>");
            }
        }
    }

    @Test
    void manyMqttUserPropertiesArriveInOrder() throws Exception {
        var pairs = IntStream.range(0, 3_000)
                .mapToObj(n -> new MqttProperties.StringPair("k" + n % 7, "" + n))
                .toList();
        var properties = new MqttProperties();
        properties.add(new MqttProperties.UserProperties(pairs));
        try (var engine = TestEngine.withLimits(home);
                var client = new RawMqttClient(engine, RawMqttClient.clean(MqttVersion.MQTT_5, "client"))) {
            client.subscribe("a/#", 1);

            client.publish(RawMqttClient.message("a/b", 1, "body").properties(properties));

            assertThat(client.receive()
                            .variableHeader()
                            .properties()
                            .getProperty(MqttProperties.MqttPropertyType.USER_PROPERTY.value())
                            .value())
                    .isEqualTo(pairs);
        }
    }

    @Test
    void storedQueueWithALongerNameStillWorks() throws Exception {
        var name = "q".repeat(10_000);
        try (var engine = TestEngine.withLimits(home)) {
            engine.server().createQueue(QueueConfiguration.of(name).setRoutingType(RoutingType.ANYCAST));
            engine.restart();

            try (var clients = new ProtocolTestClients(engine)) {
                clients.send(Protocol.AMQP, name, "kept");
                assertThat(clients.receive(Protocol.CORE, name)).isEqualTo("kept");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"CORE", "AMQP"})
    void selectorWithManyWildcardsIsCheapWhereverItIsUsed(Protocol protocol) throws Exception {
        try (var engine = TestEngine.withLimits(home)) {
            try (var clients = new ProtocolTestClients(engine)) {
                var session = clients.session(protocol);
                session.createSharedDurableConsumer(session.createTopic("news"), "stored", EXPENSIVE)
                        .close();
            }
            engine.restart();

            try (var clients = new ProtocolTestClients(engine)) {
                var session = clients.session(protocol);
                var queue = session.createQueue("orders");
                var topic = session.createTopic("news");
                for (var last : List.of("y", "z")) {
                    var message = session.createTextMessage(last);
                    message.setStringProperty("note", "a".repeat(300) + last);
                    session.createProducer(queue).send(message);
                    session.createProducer(topic).send(message);
                }

                var browsed = session.createBrowser(queue, EXPENSIVE).getEnumeration();
                assertThat(browsed.hasMoreElements()).isTrue();
                assertThat(((TextMessage) browsed.nextElement()).getText()).isEqualTo("z");
                for (var consumer : List.of(
                        session.createConsumer(queue, EXPENSIVE),
                        session.createSharedDurableConsumer(topic, "stored", EXPENSIVE))) {
                    assertThat(consumer.receive(30_000).getBody(String.class)).isEqualTo("z");
                }
            }
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void filterOfAManagementOperationIsCheapAndLimited() throws Exception {
        try (var engine = TestEngine.withLimits(home);
                var connection = engine.core()) {
            engine.create();
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue("orders"));
            for (var last : List.of("y", "z")) {
                var message = session.createTextMessage(last);
                message.setStringProperty("note", "a".repeat(300) + last);
                producer.send(message);
            }

            assertThat(manage(session, "countMessages", EXPENSIVE)).isEqualTo("[1]");
            assertThat(manage(session, "countMessages", "")).isEqualTo("[2]");
            assertThat(manage(session, "listMessagesAsJSON", EXPENSIVE)).containsOnlyOnce("note");
            assertThat(manage(session, "changeMessagesPriority", EXPENSIVE, 7)).isEqualTo("[1]");
            assertThat(manage(session, "moveMessages", "NOT (" + EXPENSIVE + ")", "DLQ"))
                    .isEqualTo("[1]");
            assertThat(manage(session, "removeMessages", "note =")).contains("Invalid filter: note =");
            assertThat(manage(session, "removeMessages", "XPATH '//a[count(//a[count(//a) > 0]) > 0]'"))
                    .contains("xpath-cost-max");
            assertThat(manage(session, "removeMessages", EXPENSIVE)).isEqualTo("[1]");
            assertThat(engine.take("DLQ", 1)).containsExactly("y");
        }
    }

    @Test
    void filterThatAManagementOperationStoresIsLimited() throws Exception {
        var costly = "XPATH '//a[count(//a[count(//a) > 0]) > 0]'";
        var json = "{\"name\": \"%s\", \"address\": \"a\", \"forwarding-address\": \"b\", \"filter-string\": \"%s\"}";
        try (var engine = TestEngine.withLimits(home);
                var connection = engine.core()) {
            var session = connection.createSession();
            var server = engine.server();
            server.getActiveMQServerControl().createQueue(json.formatted("stored", costly));
            invoke(session, "broker", "createQueue", json.formatted("cheap", "a = 1"));

            for (var operation :
                    List.of("createQueue", "updateQueue", "createDivert", "updateDivert", "createBridge")) {
                assertThat(invoke(session, "broker", operation, json.formatted("cheap", costly)))
                        .as(operation)
                        .contains("xpath-cost-max");
            }
            assertThat(invoke(session, "broker", "createQueue", "a", "q", costly, true, "ANYCAST"))
                    .contains("xpath-cost-max");
            assertThat(invoke(session, "broker", "createDivert", "d", "d", "a", "b", false, costly, null))
                    .contains("xpath-cost-max");
            assertThat(invoke(session, "broker", "updateQueue", json.formatted("stored", costly)))
                    .contains("stored")
                    .doesNotContain("xpath-cost-max");
            assertThat(invoke(session, "broker", "createQueue", "{\"name\": \"plain\"}"))
                    .contains("plain");
            assertThat(server.locateQueue("cheap").getFilter().getFilterString().toString())
                    .isEqualTo("a = 1");
        }
    }

    private static String manage(Session session, String operation, Object... parameters) throws JMSException {
        return invoke(session, "queue.orders", operation, parameters);
    }

    private static String invoke(Session session, String resource, String operation, Object... parameters)
            throws JMSException {
        var replies = session.createTemporaryQueue();
        var request = session.createMessage();
        JMSManagementHelper.putOperationInvocation(request, resource, operation, parameters);
        request.setJMSReplyTo(replies);
        session.createProducer(session.createQueue("activemq.management")).send(request);
        return session.createConsumer(replies).receive(30_000).getBody(String.class);
    }

    /** Artemis matches settings with a regular expression that has nested repetitions, which a line break fails. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void wildcardsInSettingsAreCheapForANameThatAlmostMatches() throws Exception {
        var settings = "<address-settings><address-setting match='a.#'/><address-setting match='*.*.*.*.#'/>";
        try (var engine = TestEngine.withBrokerXml(home, xml -> xml.replace("<address-settings>", settings));
                var clients = new ProtocolTestClients(engine)) {
            var name = "a.".repeat(254) + "\u2028z";

            clients.send(Protocol.AMQP, name, "served");

            assertThat(engine.server().getAddressInfo(SimpleString.of(name))).isNotNull();
        }
    }

    @ParameterizedTest
    @CsvSource({"core, false", "core, true", "AMQP, false", "AMQP, true"})
    void storedSubscriptionWithLongerTextsCanBeResumed(String protocol, boolean isShared) throws Exception {
        var id = "client." + "c".repeat(3_000);
        var name = "name." + "n".repeat(3_000);
        var selector = "a IS NULL OR a = '" + "x".repeat(300) + "'";
        SubscriptionRequest subscribe = session -> isShared
                ? session.createSharedDurableConsumer(session.createTopic("news"), name, selector)
                : session.createDurableConsumer(session.createTopic("news"), name, selector, false);
        try (var engine = TestEngine.withLimits(home, "name-length-max=10000");
                var connection = protocol.equals("core") ? engine.core(id) : engine.amqp(id)) {
            subscribe.send(connection.createSession());
        }
        try (var engine = TestEngine.withLimits(home, "selector-length-max=256");
                var connection = protocol.equals("core") ? engine.core(id) : engine.amqp(id)) {
            var session = connection.createSession();
            var topic = session.createTopic("news");
            session.createProducer(topic).send(session.createTextMessage("kept"));

            var consumer = subscribe.send(session);

            assertThat(consumer.receive(30_000).getBody(String.class)).isEqualTo("kept");
            assertThatThrownBy(() -> session.createDurableConsumer(topic, name + "2"))
                    .hasMessageContaining("name-length-max");
        }
    }
}
