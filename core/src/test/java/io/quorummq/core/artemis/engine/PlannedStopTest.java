/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static io.quorummq.core.artemis.engine.GatewayCluster.eventually;
import static io.quorummq.core.artemis.engine.GatewayCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttVersion;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.gateway.Route;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.client.impl.ClientSessionInternal;
import org.apache.activemq.artemis.core.protocol.core.impl.ActiveMQSessionContext;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.NullResponseMessage;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a planned stop under load stores exactly the sends and commits that were confirmed. */
@Tag("slow")
final class PlannedStopTest {
    private static final EngineSettings PATIENT = EngineSettings.of(Map.of("drain-timeout-millis", "10000"));
    private static final String LARGE = "x".repeat(150_000);

    @TempDir
    Path home;

    private final Map<String, AtomicLong> confirmed = new ConcurrentHashMap<>();
    private final List<Thread> senders = new ArrayList<>();
    private final List<AutoCloseable> clients = new ArrayList<>();

    @AfterEach
    void closeClients() throws Exception {
        for (var client : clients) {
            try {
                client.close();
            } catch (JMSException expected) {
                // The connection has failed.
            }
        }
    }

    @ParameterizedTest(name = "relayed={0}, TLS={1}, relay stops={2}")
    @CsvSource({"false, false, false", "false, true, false", "true, true, false", "true, false, true"})
    void sendIsConfirmedOrNotStored(boolean isRelayed, boolean usesTls, boolean relayStops) throws Exception {
        var authority = new TestAuthority("test");
        var keys = authority.issue("broker");
        var store = TestAuthority.write(keys, home.resolve("broker.jks"));
        var tls = GatewayCluster.acceptor(
                "tls", "sslEnabled=true;keyStorePath=" + store + ";keyStorePassword=" + TestAuthority.PASSWORD);
        try (var cluster = new GatewayCluster(home, usesTls ? authority : null, tls).serve(PATIENT)) {
            var engine = cluster.engine();
            var port = cluster.node(isRelayed).port(usesTls ? "tls" : "all").orElseThrow();
            var core = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port
                    + "?useTopologyForLoadBalancing=false&trustAll=true&verifyHost=false&sslEnabled=" + usesTls);
            var amqp = new JmsConnectionFactory(
                    usesTls
                            ? "amqps://127.0.0.1:" + port + "?transport.trustAll=true&transport.verifyHost=false"
                            : "amqp://127.0.0.1:" + port);
            var login = TestEngine.CREDENTIAL;
            addJms(engine, "core", core.createConnection(login.secretId(), login.secretKey()));
            addJms(engine, "amqp", amqp.createConnection(login.secretId(), login.secretKey()));
            clients.add(core);
            var stomp = new GatewayClient(port);
            addStomp(engine, (usesTls ? stomp.startTls(authority.context(keys)) : stomp).login());
            if (!relayStops) {
                addMqtt(engine);
            }
            startSenders();

            if (relayStops) {
                cluster.follower()
                        .drainRelays(shard -> CompletableFuture.runAsync(
                                () -> cluster.leader().drainRelayedFrom(shard, "n2")));
                cluster.follower().close();
            }
            engine.stopUnchecked(); // The balance cannot be checked under load.
            cluster.follower().route(Route.HOLD);
            engine.restart();

            assertOnlyConfirmedAreStored(engine);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stopOfAnotherShardAnswersTheClientsThatItDisconnects(boolean isCore) throws Exception {
        try (var shards = LinkedShards.start(home, directory -> TestEngine.with(directory, "", PATIENT), "far")) {
            var near = shards.shard(0);
            shards.shard(1).create("far", QueueAttributes.DEFAULT);
            shards.shard(1).sendTo("far", "held", Duration.ZERO);
            var connection = isCore ? near.core() : near.amqp();
            hold(connection, "far");
            addJms(near, "near", connection);
            startSenders();

            shards.shard(1).restart();

            assertOnlyConfirmedAreStored(near);
            assertNoAttempt(shards.shard(1), "far");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stopIsNoDeliveryAttempt(boolean isCore) throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.create();
            engine.send("held");
            var connection = isCore ? engine.core() : engine.amqp();
            clients.add(connection);
            hold(connection, "orders");

            engine.restart();

            assertNoAttempt(engine, "orders");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void asynchronousSendIsCompletedOrNotStored(boolean isCore) throws Exception {
        try (var engine = TestEngine.withLimits(home, "drain-timeout-millis=10000");
                var core = new ActiveMQConnectionFactory(
                        "tcp://127.0.0.1:" + engine.port() + "?confirmationWindowSize=1048576")) {
            var login = TestEngine.CREDENTIAL;
            var connection = isCore ? core.createConnection(login.secretId(), login.secretKey()) : engine.amqp();
            clients.add(connection);
            var session = connection.createSession();
            var producer = session.createProducer(null);
            var completed = new AtomicLong();
            var listener = new CompletionListener() {
                @Override
                public void onCompletion(Message message) {
                    completed.incrementAndGet();
                }

                @Override
                public void onException(Message message, Exception notStored) {}
            };
            add(
                    engine,
                    "orders",
                    () -> producer.send(session.createQueue("orders"), session.createMessage(), listener));
            confirmed.put("orders", completed);
            startSenders();

            engine.stopUnchecked();
            engine.restart();

            assertOnlyConfirmedAreStored(engine);
        }
    }

    @Test
    void clientThatKeepsSendingAndNeverReadsCannotPreventTheStop() throws Exception {
        try (var engine = TestEngine.withLimits(home, "drain-timeout-millis=300");
                var client = new GatewayClient(engine.port()).login()) {
            add(
                    engine,
                    "orders",
                    () -> client.write("SEND\ndestination:orders\nreceipt:r\n\n" + "x".repeat(10_000) + "\0"));
            startSenders();

            assertThat(CompletableFuture.runAsync(engine::stopUnchecked, task -> new Thread(task).start()))
                    .succeedsWithin(Duration.ofMinutes(1));
        }
    }

    @Test
    void fencingEndsTheWaitForARequest() {
        try (var engine = TestEngine.withLimits(home, "drain-timeout-millis=10000")) {
            var requests = engine.broker().requests();
            var checks = new AtomicLong();
            assertThat(requests.tryEnter()).isTrue();

            engine.running().drain(() -> checks.incrementAndGet() >= 3);

            assertThat(checks).hasValue(3);
            assertThat(requests.tryEnter()).isFalse();
        }
    }

    private static void hold(Connection connection, String queue) throws JMSException {
        var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        assertThat(session.createConsumer(session.createQueue(queue)).receive(60_000))
                .isNotNull();
    }

    private static void assertNoAttempt(TestEngine engine, String queue) {
        until(() -> engine.gate(queue).peekFirstMessage() != null);
        assertThat(engine.gate(queue).peekFirstMessage().getDeliveryCount()).isZero();
    }

    private void addJms(TestEngine engine, String name, Connection connection) throws Exception {
        clients.add(connection);
        for (var kind : List.of("plain", "transacted", "large")) {
            var isTransacted = kind.equals("transacted");
            var session = connection.createSession(isTransacted, Session.AUTO_ACKNOWLEDGE);
            var producer = session.createProducer(null);
            var queue = session.createQueue(name + "-" + kind);
            add(engine, queue.getQueueName(), () -> {
                producer.send(queue, session.createTextMessage(kind.equals("large") ? LARGE : "small"));
                if (isTransacted) {
                    session.commit();
                }
            });
            if (session instanceof ActiveMQSession core) {
                confirmed.put(queue.getQueueName(), countResponses(core));
            }
        }
    }

    /** Counts responses as they arrive, because the Artemis client discards one if its thread is stalled until the close. */
    private static AtomicLong countResponses(ActiveMQSession session) {
        var core = (ClientSessionInternal) session.getCoreSession();
        var channel = ((ActiveMQSessionContext) core.getSessionContext()).getSessionChannel();
        var count = new AtomicLong();
        core.getSessionFactory().getServerLocator().addIncomingInterceptor((packet, connection) -> {
            if (packet instanceof NullResponseMessage && packet.getChannelID() == channel.getID()) {
                count.incrementAndGet();
            }
            return true;
        });
        return count;
    }

    private void addStomp(TestEngine engine, GatewayClient client) throws Exception {
        add(
                engine,
                "stomp",
                closingOnFailure(
                        client,
                        () -> assertThat(client.write("SEND\ndestination:stomp\npersistent:true\nreceipt:r\n\nbody\0")
                                        .read())
                                .startsWith("RECEIPT")));
    }

    private void addMqtt(TestEngine engine) throws Exception {
        var client = new RawMqttClient(engine, RawMqttClient.clean(MqttVersion.MQTT_5, "sender"));
        add(engine, "mqtt", closingOnFailure(client, () -> client.publish("mqtt", "body")));
    }

    private static Send closingOnFailure(AutoCloseable client, Send send) {
        return () -> {
            try {
                send.run();
            } catch (Exception | AssertionError e) {
                client.close();
                throw e;
            }
        };
    }

    /** Creates a queue, and a thread that sends to it until the first failure. */
    private void add(TestEngine engine, String queue, Send send) throws Exception {
        engine.server().createQueue(QueueConfiguration.of(queue).setRoutingType(RoutingType.ANYCAST));
        var count = new AtomicLong();
        confirmed.put(queue, count);
        senders.add(new Thread(() -> {
            try {
                while (true) {
                    send.run();
                    count.incrementAndGet();
                }
            } catch (Exception | AssertionError expected) {
                // The connection has closed.
            }
        }));
    }

    private void startSenders() {
        senders.forEach(Thread::start);
        eventually(() -> assertThat(confirmed)
                .allSatisfy((queue, count) -> assertThat(count).as(queue).hasValueGreaterThan(2)));
    }

    private void assertOnlyConfirmedAreStored(TestEngine engine) {
        until(() -> senders.stream().noneMatch(Thread::isAlive));
        eventually(() -> assertThat(confirmed)
                .allSatisfy((queue, count) -> assertThat(engine.gate(queue).getMessageCount())
                        .as(queue)
                        .isEqualTo(count.get())));
    }

    private interface Send {
        void run() throws Exception;
    }
}
