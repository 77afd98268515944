/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TcpProxy;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.limit.ResourceLimit;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the limits on connections and on the sessions, links and temporary queues that they hold. */
@Timeout(60)
final class ConnectionLimitsTest {
    private static final String ID = TestEngine.CREDENTIAL.secretId();
    private static final String KEY = TestEngine.CREDENTIAL.secretKey();
    private static final String STOMP_CONNECT =
            "CONNECT\naccept-version:1.2\nhost:localhost\nlogin:" + ID + "\npasscode:" + KEY + "\n\n\0";

    @TempDir
    Path home;

    @ParameterizedTest
    @CsvSource({"CORE", "AMQP"})
    void leakingConnectionIsRejectedWithoutAffectingOthers(Protocol protocol) throws Exception {
        try (var engine = TestEngine.withLimits(
                home, "connection-queues-max=2", "connection-sessions-max=3", "connection-links-max=6")) {
            try (var leaking = connect(engine, protocol);
                    var other = connect(engine, protocol)) {
                var session = leaking.createSession();
                var queue = session.createQueue("orders");
                var temporary = session.createTemporaryQueue();
                session.createTemporaryTopic();
                assertRejected(protocol, session::createTemporaryQueue, "connection-queues-max=2");
                temporary.delete();
                session.createTemporaryQueue();

                var consumer = session.createConsumer(queue);
                while (engine.used(ResourceLimit.CONNECTION_LINKS) < 6) {
                    session.createConsumer(queue, "color = 'none'");
                }
                assertRejected(protocol, () -> session.createConsumer(queue), "connection-links-max=6");
                assertRejected(
                        protocol,
                        () -> session.createProducer(queue).send(session.createMessage()),
                        "connection-links-max=6");

                var last = leaking.createSession();
                assertRejected(
                        protocol, () -> leaking.createSession().createConsumer(queue), "connection-sessions-max=3");
                last.close();
                leaking.createSession();

                var others = other.createSession();
                others.createTemporaryQueue();
                others.createProducer(queue).send(others.createTextMessage("served"));
                assertThat(consumer.receive(10_000).getBody(String.class)).isEqualTo("served");
            }
            awaitUnused(engine);
        }
    }

    @ParameterizedTest
    @CsvSource({"CORE", "AMQP"})
    void brokerLimitsApplyAcrossAllConnections(Protocol protocol) throws Exception {
        try (var engine = TestEngine.withLimits(
                        home, "sessions-max=4", "connection-sessions-max=9", "links-max=1", "connection-links-max=9");
                var first = connect(engine, protocol);
                var second = connect(engine, protocol)) {
            var holding = first.createSession();
            var queue = holding.createQueue("orders");
            holding.createConsumer(queue);
            var session = second.createSession();

            assertRejected(protocol, () -> session.createConsumer(queue), "(links-max=1");
            assertRejected(protocol, () -> second.createSession().createConsumer(queue), "(sessions-max=4");

            holding.close();
            second.createSession().createConsumer(queue);
        }
    }

    @Test
    void connectionLimitIsReportedToAllProtocolsAndLostConnectionIsReleased() throws Exception {
        try (var engine = TestEngine.withLimits(home, "connections-max=1", "unauthenticated-connections-max=20")) {
            try (var proxy = new TcpProxy(engine.port())) {
                var lost = new JmsConnectionFactory("amqp://127.0.0.1:" + proxy.port()).createConnection(ID, KEY);
                var session = lost.createSession(Session.SESSION_TRANSACTED);
                session.createProducer(session.createTemporaryQueue()).send(session.createMessage());

                assertRejected(Protocol.CORE, engine::core, "(connections-max=1");
                assertRejected(Protocol.AMQP, engine::amqp, "(connections-max=1");
                assertThat(exchange(engine, STOMP_CONNECT)).startsWith("ERROR").contains("(connections-max=1");
                assertThat(exchange(engine, mqttConnect(5))).contains("\0\u0097", "(connections-max=1");
                assertThat(exchange(engine, mqttConnect(4))).isEqualTo("\u0020\2\0\3");
            }

            awaitUnused(engine);
            engine.core().close();
        }
    }

    @Test
    void linkLimitIsReportedToStompAndMqttWithoutLosingQueues() throws Exception {
        try (var engine = TestEngine.withLimits(home, "connection-links-max=1", "connection-sessions-max=2")) {
            engine.create();
            engine.send("kept");
            var stomp = new StringBuilder(STOMP_CONNECT);
            for (var i = 0; i < 5; i++) {
                stomp.append("BEGIN\ntransaction:%1$d\n\n\0COMMIT\ntransaction:%1$d\n\n\0".formatted(i));
            }
            stomp.append("SUBSCRIBE\nid:1\ndestination:a\n\n\0SUBSCRIBE\nid:2\ndestination:b\n\n\0");
            var subscribe = packet(0x82, "\0\1\0" + text("a") + "\1" + text("orders") + "\1");

            assertThat(exchange(engine, stomp.toString())).contains("connection-links-max=1");
            assertThat(exchange(engine, mqttConnect(5) + subscribe)).contains("\u0097", "connection-links-max=1");

            awaitUnused(engine);
            assertThat(engine.take("orders", 1)).containsExactly("kept");
        }
    }

    @Test
    void connectionThatIgnoresErrorsIsClosed() throws Exception {
        try (var engine = TestEngine.withLimits(home, "connection-sessions-max=2");
                var connection = engine.amqp()) {
            assertThatThrownBy(() -> {
                        while (true) {
                            connection.createSession();
                        }
                    })
                    .hasStackTraceContaining("connection-sessions-max=2");
            awaitUnused(engine);
        }
    }

    @Test
    void unauthenticatedSocketsAreClosedOldestFirstWithoutBlockingLogins() throws Exception {
        var clock = SettableClock.stopped();
        var settings = EngineSettings.of(Map.of("connections-max", "20", "unauthenticated-connections-max", "3"));
        var sockets = new ArrayList<Socket>();
        try (var engine = TestEngine.with(home, "", settings, clock)) {
            for (var i = 0; i < 30; i++) {
                sockets.add(socket(engine));
                if (i == 0) { // Wait for the first socket, because several threads register sockets in any order.
                    await().until(() -> engine.used(ResourceLimit.UNAUTHENTICATED_CONNECTIONS) == 1);
                } else if (i % 2 == 1) {
                    sockets.get(i).getOutputStream().write("AMQP\3\1\0\0".getBytes(ISO_8859_1));
                }
            }
            assertThat(sockets.get(0).getInputStream().read()).isEqualTo(-1);
            await().until(() -> engine.used(ResourceLimit.UNAUTHENTICATED_CONNECTIONS) == 20);

            try (var clients = new ProtocolTestClients(engine)) {
                clock.advance(Duration.ofSeconds(11));
                await().until(() -> engine.used(ResourceLimit.UNAUTHENTICATED_CONNECTIONS) <= 3);
                clock.advance(Duration.ofSeconds(60));
                await().until(() -> engine.used(ResourceLimit.UNAUTHENTICATED_CONNECTIONS) == 0);

                clients.send(Protocol.AMQP, "orders", "served");
                assertThat(clients.receive(Protocol.CORE, "orders")).isEqualTo("served");
            }
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
    }

    private static Connection connect(TestEngine engine, Protocol protocol) throws JMSException {
        return protocol == Protocol.CORE ? engine.core() : engine.amqp();
    }

    private static void assertRejected(Protocol protocol, ThrowingCallable request, String setting) {
        assertThatThrownBy(request)
                .isInstanceOf(protocol == Protocol.AMQP ? ResourceAllocationException.class : JMSException.class)
                .isNotInstanceOf(JMSSecurityException.class)
                .hasMessageContaining(setting);
    }

    private static void awaitUnused(TestEngine engine) {
        for (var limit : List.of(
                ResourceLimit.CONNECTIONS, ResourceLimit.SESSIONS, ResourceLimit.LINKS, ResourceLimit.TRANSACTIONS)) {
            await().untilAsserted(
                            () -> assertThat(engine.used(limit)).as(limit.key()).isZero());
        }
    }

    private static Socket socket(TestEngine engine) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), engine.port());
        socket.setSoTimeout(20_000);
        return socket;
    }

    /** Sends the request and returns everything that the broker sends until it closes the connection. */
    private static String exchange(TestEngine engine, String request) throws IOException {
        try (var socket = socket(engine)) {
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    private static String mqttConnect(int version) {
        var properties = version == 5 ? "\0" : "";
        return packet(
                0x10, text("MQTT") + (char) version + "\u00c2\0\74" + properties + text("c") + text(ID) + text(KEY));
    }

    private static String packet(int type, String body) {
        return "" + (char) type + (char) body.length() + body;
    }

    private static String text(String value) {
        return "\0" + (char) value.length() + value;
    }
}
