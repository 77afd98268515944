/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.limit.LimitUsage;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.queues.TestNode;
import io.quorummq.system.StalledClient.Protocol;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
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
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that consumers which stop reading hold little memory, disturb no others, and are closed only above a limit. */
@Tag("slow")
final class StalledSubscribersTest {
    private static final int UNSENT_BYTES_MAX = 2 << 20;
    private static final int BACKLOG_BYTES_MAX = 8 << 20;
    private static final int BODY_BYTES = 50_000;
    private static final String PLUGIN = """
            QueuePlugin">
              <property key="unsent-bytes-max" value="%d"/>
              <property key="stalled-backlog-bytes-max" value="%d"/>
            </broker-plugin>""".formatted(UNSENT_BYTES_MAX, BACKLOG_BYTES_MAX);

    private static final String STORE_PASSWORD = "storeSecret";

    private static Path keyStore;
    private static TestNode node;

    private final String name = "q" + UUID.randomUUID();
    private final List<StalledClient> stalled = new ArrayList<>();
    private Connection healthy;
    private Session session;

    @BeforeAll
    static void startNode(@TempDir Path directory) throws Exception {
        keyStore = TestKeyStore.create(directory, STORE_PASSWORD);
        var tls = ";sslEnabled=true;keyStorePath=" + keyStore + ";keyStorePassword=" + STORE_PASSWORD;
        node = new TestNode(
                directory,
                xml -> xml.replace("QueuePlugin\"/>", PLUGIN)
                        .replace("<max-size-bytes>20M<", "<max-size-bytes>4M<")
                        .replaceFirst("protocols=CORE,AMQP;[^<]*", StalledClient.acceptorOptions())
                        .replaceFirst("protocols=AMQP;[^<]*", StalledClient.acceptorOptions() + tls));
    }

    @BeforeEach
    void connect() throws JMSException {
        healthy = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE))
                .createConnection(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey());
        healthy.start();
        session = healthy.createSession(Session.SESSION_TRANSACTED);
    }

    @AfterEach
    void memoryReturns() throws Exception {
        healthy.close();
        for (var client : stalled) {
            client.close();
        }
        await().until(() -> usage(ResourceLimit.UNSENT_BYTES).used() == 0
                && usage(ResourceLimit.LINKS).used() == 0
                && usage(ResourceLimit.CONNECTIONS).used() == 0);
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "MQTT")
    void workerThatDoesNotReadLeavesTheQueueToOthersAndStaysConnected(Protocol protocol) throws Exception {
        var queue = session.createQueue(name);
        send(queue, 60, BODY_BYTES);

        stall(protocol, false);
        await().until(() -> usage(ResourceLimit.UNSENT_BYTES).used() > 0);

        receive(session.createConsumer(queue), 45, BODY_BYTES);
        assertThat(usage(ResourceLimit.CONNECTIONS).used()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "CORE, 50000",
        "CORE, 3000000",
        "CORE, 9000000",
        "AMQP, 50000",
        "AMQP, 1000000",
        "OPENWIRE, 50000",
        "STOMP, 50000",
        "STOMP_OVER_WEBSOCKET, 50000",
        "MQTT, 50000"
    })
    void subscriberThatReadsAgainGetsEverything(Protocol protocol, int bytes) throws Exception {
        var topic = session.createTopic(name);
        var consumer = session.createConsumer(topic);
        var client = stall(protocol, true);
        var count = Math.max(1, 3_000_000 / bytes);

        send(topic, count, bytes);
        receive(consumer, count, bytes);

        assertThat(usage(ResourceLimit.UNSENT_BYTES).used()).isLessThan(UNSENT_BYTES_MAX / 2);
        client.read((long) count * bytes);
    }

    @Test
    void largeAmqpMessageIsStreamedAsTheSessionWindowOpens() throws Exception {
        var bytes = 3_000_000;
        var client = stall(Protocol.AMQP_WITHOUT_WINDOW, true);
        try (var amqp = new JmsConnectionFactory("amqp://127.0.0.1:" + node.port(Port.CORE))
                .createContext(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey())) {
            var topic = amqp.createTopic(name);
            var consumer = amqp.createConsumer(topic);
            amqp.createProducer().send(topic, new byte[bytes]).send(topic, new byte[bytes]);
            assertThat(consumer.receiveBody(byte[].class, 30_000)).hasSize(bytes);
            assertThat(consumer.receiveBody(byte[].class, 30_000)).hasSize(bytes);
        }

        assertThat(usage(ResourceLimit.UNSENT_BYTES).used()).isLessThan(UNSENT_BYTES_MAX / 2);
        assertThat(client.receiveAmqp()).isGreaterThan(bytes);
        assertThat(client.receiveAmqp()).isGreaterThan(bytes);
    }

    @Test
    void encryptedDataIsLimitedToo() throws Exception {
        var queue = session.createQueue(name);
        send(queue, 60, BODY_BYTES);
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(KeyStore.getInstance(keyStore.toFile(), STORE_PASSWORD.toCharArray()));
        var tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        var socket = tls.getSocketFactory().createSocket(connectTo(Port.AMQP), "localhost", node.port(Port.AMQP), true);

        var worker = new StalledClient(socket, Protocol.STOMP, TestNode.CREDENTIAL, name, false);
        stalled.add(worker);
        await().during(Duration.ofMillis(100))
                .until(() -> usage(ResourceLimit.UNSENT_BYTES).used() > 0);

        assertThat(usage(ResourceLimit.UNSENT_BYTES).used()).isLessThan(UNSENT_BYTES_MAX / 4);
        worker.read(60L * BODY_BYTES);
    }

    @Test
    void stalledSubscribersAreClosedWhenTogetherTheyExceedTheLimit() throws Exception {
        var topic = session.createTopic(name);
        var consumer = session.createConsumer(topic);
        var closedBefore = usage(ResourceLimit.UNSENT_BYTES).rejections();
        for (var i = 0; i < 8; i++) {
            for (var protocol : Protocol.values()) {
                stall(protocol, true);
            }
        }

        send(topic, 12, 90_000);

        receive(consumer, 12, 90_000);
        await().until(() -> usage(ResourceLimit.UNSENT_BYTES).rejections() > closedBefore
                && usage(ResourceLimit.UNSENT_BYTES).used() < UNSENT_BYTES_MAX);
        assertThat(usage(ResourceLimit.CONNECTIONS).used()).isGreaterThan(2);
    }

    @Test
    @LongGroup.Limits
    void onlyANonDurableBacklogClosesItsConnection() throws Exception {
        var count = BACKLOG_BYTES_MAX / BODY_BYTES * 2;
        var closedBefore = backlogClosures();
        send(session.createQueue(name), count, BODY_BYTES);
        var worker = stall(Protocol.STOMP, false);
        var topic = session.createTopic(name + "-news");
        var consumer = session.createConsumer(topic);
        for (var protocol : Protocol.values()) {
            stall(protocol, topic.getTopicName(), true);
        }

        send(topic, count, BODY_BYTES);
        receive(consumer, count, BODY_BYTES);

        await().atMost(TestCluster.PATIENCE)
                .until(() -> usage(ResourceLimit.CONNECTIONS).used() == 2);
        assertThat(backlogClosures() - closedBefore).isEqualTo(Protocol.values().length);
        worker.read((long) count * BODY_BYTES);
    }

    @Test
    @LongGroup.Limits
    void subscriberWithoutCreditIsClosedOnlyWithALargeBacklog() throws Exception {
        var closedBefore = backlogClosures();
        var factory = new JmsConnectionFactory(
                TestNode.CREDENTIAL.secretId(),
                TestNode.CREDENTIAL.secretKey(),
                "amqp://127.0.0.1:" + node.port(Port.CORE) + "?jms.prefetchPolicy.all=1");
        try (var busy = factory.createContext();
                var frozen = factory.createContext()) {
            var jobs = busy.createConsumer(busy.createTopic(name + "-jobs"));
            frozen.createConsumer(frozen.createTopic(name));

            send(session.createTopic(name + "-jobs"), 10, BODY_BYTES);
            send(session.createTopic(name), BACKLOG_BYTES_MAX / BODY_BYTES * 2, BODY_BYTES);

            await().atMost(Duration.ofSeconds(45))
                    .until(() -> usage(ResourceLimit.CONNECTIONS).used() == 2);
            assertThat(backlogClosures() - closedBefore).isEqualTo(1);
            for (var i = 0; i < 10; i++) {
                assertThat(jobs.receive(30_000)).isNotNull();
            }
        }
    }

    @Test
    @LongGroup.Limits
    void workerIsNotClosedForTheBacklogOfAGroupThatMakesProgress() throws Exception {
        var closedBefore = backlogClosures();
        stall(Protocol.MQTT, "$share/workers/" + name, true);
        var working = stall(Protocol.MQTT, "$share/workers/" + name, true);
        stall(Protocol.MQTT, true);

        send(session.createTopic(name), BACKLOG_BYTES_MAX / BODY_BYTES * 3, BODY_BYTES);

        // Only the subscriber outside the group is closed.
        await().atMost(TestCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .during(Duration.ofSeconds(3))
                .failFast(() -> backlogClosures() - closedBefore > 1)
                .until(() -> {
                    working.read(BODY_BYTES);
                    return backlogClosures() - closedBefore == 1;
                });
    }

    private static long backlogClosures() {
        return usage(ResourceLimit.STALLED_BACKLOG_BYTES).rejections();
    }

    private StalledClient stall(Protocol protocol, boolean isTopic) throws IOException {
        return stall(protocol, name, isTopic);
    }

    private StalledClient stall(Protocol protocol, String destination, boolean isTopic) throws IOException {
        var before = usage(ResourceLimit.LINKS).used();
        var client = new StalledClient(connectTo(Port.CORE), protocol, TestNode.CREDENTIAL, destination, isTopic);
        stalled.add(client);
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> usage(ResourceLimit.LINKS).used() > before);
        return client;
    }

    private static Socket connectTo(Port port) throws IOException {
        return StalledClient.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port(port)));
    }

    private void send(Destination destination, int count, int bytes) throws JMSException {
        // The producer stays open, so that only the stalled clients change the number of links.
        var producer = session.createProducer(destination);
        for (var i = 0; i < count; i++) {
            var message = session.createBytesMessage();
            message.writeBytes(new byte[bytes]);
            producer.send(message);
        }
        session.commit();
    }

    private void receive(MessageConsumer consumer, int count, int bytes) throws JMSException {
        for (var i = 0; i < count; i++) {
            var message = consumer.receive(30_000);
            assertThat(message).as("message %d", i).isNotNull();
            assertThat(message.getBody(byte[].class)).hasSize(bytes);
        }
        session.commit();
    }

    private static LimitUsage usage(ResourceLimit limit) {
        // In the remote mode, the clients are on the second shard.
        var brokers = node.running().brokers();
        return brokers.get(brokers.size() - 1).limits().get(limit.ordinal());
    }
}
