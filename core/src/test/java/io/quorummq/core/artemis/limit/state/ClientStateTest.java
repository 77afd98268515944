/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.memory.MemoryBudget;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTStateManager;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the state that the broker keeps for clients stays within the memory budget, however many names and ids
 * they use.
 */
final class ClientStateTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final MemoryBudget BUDGET = new MemoryBudget(32 << 20);

    private static TestEngine engine;

    @BeforeAll
    static void open(@TempDir Path home) {
        engine = TestEngine.with(home, "", EngineSettings.of(Map.of(), BUDGET));
        engine.restart(xml -> xml.replace("CORE,AMQP", "CORE,AMQP,MQTT"));
    }

    @AfterAll
    static void close() {
        engine.close();
    }

    @Test
    void largestDuplicateIdWindowShrinksAndStaysSmallAfterRestart() throws Exception {
        sendWithIds("quiet", 0, 5);
        sendWithIds("busy", 0, 1_000);
        var kept = storedIds("busy");
        engine.restart();

        assertThat(kept).isBetween(200, (int) (BUDGET.bytes(MemoryBudget.Share.DUPLICATE_IDS) / 4_000));
        assertThat(storedIds("busy")).isEqualTo(kept);
        assertThatThrownBy(() -> sendWithIds("quiet", 0, 1)).hasMessageContaining("Duplicate");
        assertThatThrownBy(() -> sendWithIds("busy", 999, 1_000)).hasMessageContaining("Duplicate");
        sendWithIds("busy", 0, 1);
    }

    private static int storedIds(String queue) {
        return engine.repeatedSends().ids(SimpleString.of(queue)).getMap().size();
    }

    /** Sends messages with duplicate ids that take 4,000 bytes each. */
    private static void sendWithIds(String queue, int from, int to) throws JMSException {
        try (var connection = engine.core();
                var session = connection.createSession(Session.SESSION_TRANSACTED)) {
            var producer = session.createProducer(session.createQueue(queue));
            for (var i = from; i < to; i++) {
                var message = session.createMessage();
                message.setStringProperty("_AMQ_DUPL_ID", "%02000d".formatted(i));
                producer.send(message);
                if (i % 50 == 49) {
                    session.commit();
                }
            }
            session.commit();
        }
    }

    @Test
    void groupsAboveLimitShareBucketsAndKeepTheirConsumer() throws Exception {
        var groups = 1_000;
        var received = new AtomicInteger();
        Map<String, Set<MessageConsumer>> consumersOfGroups = new ConcurrentHashMap<>();
        try (var connection = engine.core();
                var sending = connection.createSession(Session.SESSION_TRANSACTED)) {
            var queue = sending.createQueue("grouped");
            for (var i = 0; i < 3; i++) {
                var consumer = connection.createSession().createConsumer(queue);
                consumer.setMessageListener(message -> {
                    consumersOfGroups
                            .computeIfAbsent(groupOf(message), group -> ConcurrentHashMap.newKeySet())
                            .add(consumer);
                    received.incrementAndGet();
                });
            }
            var producer = sending.createProducer(queue);
            for (var i = 0; i < 2 * groups; i++) {
                var message = sending.createMessage();
                message.setStringProperty("JMSXGroupID", "%0500d".formatted(i % groups));
                producer.send(message);
                if (i % 200 == 199) {
                    sending.commit();
                }
            }
            await().atMost(WAIT).until(() -> received.get() == 2 * groups);

            assertThat(engine.gate("grouped").getGroupCount()).isLessThan(groups / 2);
            assertThat(consumersOfGroups.values()).hasSize(groups).allMatch(consumers -> consumers.size() == 1);
            assertThat(new HashSet<>(consumersOfGroups.values())).hasSize(3);
        }
    }

    private static String groupOf(Message message) {
        try {
            return message.getStringProperty("JMSXGroupID");
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void namesOfNonexistentAddressesAreEvicted() throws Exception {
        var server = engine.server();
        try (var connection = engine.core();
                var session = (ActiveMQSession) connection.createSession()) {
            for (var i = 0; i < 1_000; i++) {
                // This requests credit for the address.
                session.getCoreSession().createProducer("missing." + i).close();
            }
            session.getCoreSession().addressQuery(SimpleString.of("missing.last"));
        }

        assertThat(server.getAddressSettingsRepository().getCacheSize()).isLessThan(600);
        await().atMost(WAIT).until(() -> server.getPagingManager().getStoreNames().length < 100);
    }

    @Test
    void amqpLinkDoesNotRetainConvertedCopyOfUnsettledMessage() throws Exception {
        var body = "x".repeat(200_000);
        try (var core = engine.core();
                var sending = core.createSession();
                var amqp = engine.amqp();
                var receiving = amqp.createSession(Session.CLIENT_ACKNOWLEDGE)) {
            sending.createProducer(sending.createQueue("converted")).send(sending.createTextMessage(body));
            var received =
                    receiving.createConsumer(receiving.createQueue("converted")).receive(WAIT.toMillis());
            var consumer = (ServerConsumer)
                    engine.gate("converted").getConsumers().iterator().next();
            var unsettled = ((ProtonServerSenderContext) consumer.getProtocolContext())
                    .getSender()
                    .head();

            assertThat(received.getBody(String.class)).isEqualTo(body);
            await().atMost(WAIT)
                    .until(() -> ((MessageReference) unsettled.getContext())
                            .getMessage()
                            .isLargeMessage());
            received.acknowledge();
            await().atMost(WAIT).until(() -> engine.gate("converted").getMessageCount() == 0);
        }
    }

    @Test
    void sessionMetadataIsLimited() throws Exception {
        try (var connection = engine.core();
                var session = (ActiveMQSession) connection.createSession()) {
            session.getCoreSession().addMetaData("first", "x".repeat(5_000));
            session.getCoreSession().addMetaData("first", "y".repeat(5_000));

            assertThatThrownBy(() -> session.getCoreSession().addMetaData("second", "x".repeat(5_000)))
                    .hasMessageContaining("allowed: up to 64 entries and 8192 characters");
        }
    }

    @Test
    void oldestMqttSessionsWithoutSubscriptionsAreDiscarded() throws Exception {
        connectMqtt("subscriber", packet(0x82, "\0\1" + text("news") + "\1"), 5);
        for (var i = 0; i < 80; i++) {
            connectMqtt("idle-" + i, "", 0);
        }

        var sessions = MQTTStateManager.getInstance(engine.server());
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(sessions.getSessionStates())
                        .hasSizeLessThan(40)
                        .containsKeys("subscriber", "idle-79")
                        .doesNotContainKey("idle-0"));
    }

    /** Opens a persistent session, sends one more packet, and disconnects. */
    private static void connectMqtt(String clientId, String request, int responseBytes) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), engine.port())) {
            socket.setSoTimeout((int) WAIT.toMillis());
            var login = text(TestEngine.CREDENTIAL.secretId()) + text(TestEngine.CREDENTIAL.secretKey());
            var out = socket.getOutputStream();
            out.write(packet(0x10, text("MQTT") + "\4\300\0\74" + text(clientId) + login)
                    .getBytes(ISO_8859_1));
            assertThat(socket.getInputStream().readNBytes(4)).containsExactly(0x20, 2, 0, 0);
            out.write(request.getBytes(ISO_8859_1));
            socket.getInputStream().readNBytes(responseBytes);
            out.write(packet(0xe0, "").getBytes(ISO_8859_1));
            socket.getInputStream().readAllBytes();
        }
    }

    private static String packet(int type, String body) {
        return "" + (char) type + (char) body.length() + body;
    }

    private static String text(String text) {
        return "\0" + (char) text.length() + text;
    }
}
