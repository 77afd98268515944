/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.system.StalledClient.Protocol;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that nodes with a 512 MB heap and the default limits serve a healthy client while all other connections that they
 * allow belong to subscribers that do not read.
 */
@LongGroup.Limits
final class StalledSubscribersIT {
    private static final String UNSENT = "unsent-bytes-max";
    private static final String RELAYED = "quorummq_gateway_buffered_bytes";

    /** Far more than the sockets hold, and more than the heap if each subscriber had its own copy. */
    private static final int PUBLISHED_BYTES = 3_000_000;

    private static LocalCluster cluster;

    private final List<StalledClient> stalled = new ArrayList<>();

    @BeforeAll
    static void startCluster(@TempDir Path directory) throws Exception {
        cluster = TestCluster.in(directory, "-Xmx512m").create();
        for (var node : cluster.nodes()) {
            new BrokerXmlEditor(node.home()).replace("protocols=CORE,[^<]*", StalledClient.acceptorOptions());
        }
        cluster.startAll();
        cluster.awaitHealthy(TestCluster.PATIENCE);
    }

    @AfterEach
    void closeClients() throws IOException {
        for (var client : stalled) {
            client.close();
        }
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({
        "CORE, 50000",
        "CORE, 1000000",
        "CORE, 9000000",
        "AMQP, 50000",
        "AMQP_WITHOUT_WINDOW, 50000",
        "OPENWIRE, 50000",
        "STOMP, 50000",
        "STOMP, 500000",
        "STOMP_OVER_WEBSOCKET, 50000",
        "MQTT, 50000"
    })
    void onTheLeader(Protocol protocol, int bodyBytes) throws Exception {
        healthyClientIsServed(cluster.awaitLeader(TestCluster.PATIENCE), protocol, bodyBytes);
    }

    @ParameterizedTest
    @CsvSource({"CORE", "AMQP", "OPENWIRE", "STOMP", "MQTT"})
    void throughAFollower(Protocol protocol) throws Exception {
        healthyClientIsServed(cluster.followers().get(0), protocol, 50_000);
    }

    private void healthyClientIsServed(LocalNode entry, Protocol protocol, int bodyBytes) throws Exception {
        var leader = cluster.awaitLeader(TestCluster.PATIENCE);
        var name = "t" + UUID.randomUUID();
        awaitIdle(leader);
        var heapBefore = liveHeap(leader);
        try (var healthy = connect(entry)) {
            var session = healthy.createSession(Session.AUTO_ACKNOWLEDGE);
            var topic = session.createTopic(name);
            var subscriber = session.createConsumer(topic);
            var count = (int) leader.metric("quorummq_limit_max{limit=\"connections-max\"") - 1;
            for (var i = 0; i < count; i++) {
                var socket = StalledClient.connect(entry.socketAddress(Port.CORE));
                stalled.add(new StalledClient(socket, protocol, cluster.access().credential(), name, true));
            }
            await().atMost(TestCluster.PATIENCE).until(() -> leader.metrics().limitUsed("links-max") > count);

            exchange(session, topic, subscriber, bodyBytes);
            var queue = session.createQueue(name + "-work");
            exchange(session, queue, session.createConsumer(queue), bodyBytes);
        }
        closeClients();

        awaitIdle(leader);
        await().atMost(TestCluster.PATIENCE).until(() -> entry.metric(RELAYED) == 0);
        await().atMost(TestCluster.PATIENCE)
                .untilAsserted(() -> assertThat(liveHeap(leader)).isLessThan(heapBefore + (32 << 20)));
        cluster.requireAlive();
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.output()).doesNotContain("MemoryError", "Memory alarm"));
    }

    private static void exchange(Session session, Destination destination, MessageConsumer consumer, int bodyBytes)
            throws JMSException {
        var producer = session.createProducer(destination);
        for (var sent = 0; sent < PUBLISHED_BYTES; sent += bodyBytes) {
            var message = session.createBytesMessage();
            message.writeBytes(new byte[bodyBytes]);
            producer.send(message);
            var received = consumer.receive(TestCluster.PATIENCE.toMillis());
            assertThat(received).as("the message after %d bytes", sent).isNotNull();
            assertThat(received.getBody(byte[].class)).hasSize(bodyBytes);
        }
    }

    private static void awaitIdle(LocalNode leader) {
        await().atMost(TestCluster.PATIENCE).until(() -> {
            var metrics = leader.metrics();
            return metrics.limitUsed("connections-max") == 0 && metrics.limitUsed(UNSENT) == 0;
        });
    }

    /** Takes a histogram, because an explicit collection is concurrent and leaves garbage behind. */
    private static long liveHeap(LocalNode node) throws IOException {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var process = new ProcessBuilder(jcmd, Long.toString(node.pid()), "GC.class_histogram").start();
        var histogram = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }

    private static Connection connect(LocalNode node) throws JMSException {
        var login = cluster.access().credential();
        var connection = new ActiveMQConnectionFactory("tcp://" + node.at(Port.CORE) + "?callTimeout=120000")
                .createConnection(login.secretId(), login.secretKey());
        connection.start();
        return connection;
    }
}
