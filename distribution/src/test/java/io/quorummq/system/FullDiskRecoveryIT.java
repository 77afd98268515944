/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes whose disks are so full that they close, while the only space to be had is that of their own backlog. */
@LongGroup.Limits
class FullDiskRecoveryIT {
    private static final int MIN_FREE_MEGABYTES = 64;
    private static final int BACKLOG_MEGABYTES = 120;
    private static final String CLOSED = "stops participating in the cluster";
    private static final String BACKLOG = "backlog";
    private static final String ORDERS = "orders";

    @TempDir
    Path directory;

    @Test
    void nodeStartsOnACompletelyFullDiskAndFreesItByAPurge() throws Exception {
        cluster(1).use(cluster -> {
            var node = startWithBacklog(cluster).get(0);
            node.kill();
            node.disk().fill();

            node.start();

            assertServesConsumersUntilAPurgeAdmitsProducers(cluster);
        });
    }

    @Test
    void nodeWhoseOwnLogsHaveTakenTheReserveDeletesThem() throws Exception {
        cluster(1).use(cluster -> {
            var node = startWithBacklog(cluster).get(0);
            node.kill();
            var log = node.home().resolve("log");
            Files.move(log, node.home().resolve("earlier-log"));
            var moved = Files.createDirectory(node.data().resolve("log"));
            Files.createSymbolicLink(log, moved);
            var audit = Files.write(moved.resolve("audit-2026-01-01-1.log.gz"), new byte[1 << 10]);
            Files.move(node.data().resolve("reserve"), moved.resolve("quorummq-2026-01-01-1.log.gz"));
            node.disk().fill();

            node.start();

            assertServesConsumersUntilAPurgeAdmitsProducers(cluster);
            assertThat(audit).exists();
        });
    }

    @Test
    void producersOfUnpagedMessagesLeaveRoomForACompaction() throws Exception {
        cluster(1, "-Xmx2g").use(cluster -> {
            var node = startWithBacklog(cluster, "-1", 55).get(0);
            await().untilAsserted(() -> assertThat(node.metric("quorummq_disk_min_free_bytes"))
                    .isGreaterThan((MIN_FREE_MEGABYTES + 15L) << 20));

            node.disk().fillUntil((MIN_FREE_MEGABYTES + 15L) << 20);
            try (var cmq = cluster.cmq(node)) {
                await().atMost(TestCluster.PATIENCE)
                        .untilAsserted(() -> assertThatThrownBy(() -> cmq.sendMessage(BACKLOG, "more", Duration.ZERO)
                                        .get(60, TimeUnit.SECONDS))
                                .hasStackTraceContaining("min-disk-free"));
            }

            assertServesConsumersUntilAPurgeAdmitsProducers(cluster);
        });
    }

    @Test
    void threeNodesThatCloseTogetherAllReturn() throws Exception {
        cluster(3).use(cluster -> {
            var nodes = startWithBacklog(cluster);

            for (var node : nodes) {
                node.disk().fillUntil((MIN_FREE_MEGABYTES / 4L - 2) << 20);
            }
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> nodes.stream().allMatch(node -> node.output().contains(CLOSED)));

            assertServesConsumersUntilAPurgeAdmitsProducers(cluster);
            cluster.awaitHealthy(TestCluster.PATIENCE);
            assertThat(nodes).allSatisfy(node -> assertThat(node.output()).containsOnlyOnce(CLOSED));
        });
    }

    private TestCluster cluster(int nodes) {
        return cluster(nodes, "-Xmx256m");
    }

    /** Leaves the interval of the checkpoints at its default. */
    private TestCluster cluster(int nodes, String heap) {
        return new TestCluster(TestCluster.in(directory, heap)
                .settings()
                .withProperties(Map.of("quorummq.raft.checkpoint.interval.seconds", "60"))
                .withNodes(nodes)
                .withNeeds(Set.of(FaultPrerequisite.DISKS))
                .withDisksOf(360));
    }

    private static List<LocalNode> startWithBacklog(LocalCluster cluster) throws Exception {
        return startWithBacklog(cluster, "1M", BACKLOG_MEGABYTES);
    }

    private static List<LocalNode> startWithBacklog(LocalCluster cluster, String unpagedMax, int megabytes)
            throws Exception {
        for (var node : cluster.nodes()) {
            var xml = new BrokerXmlEditor(node.home());
            xml.replace("<min-disk-free>[^<]*<", "<min-disk-free>" + MIN_FREE_MEGABYTES + "M<");
            xml.replace("<max-size-bytes>[^<]*<", "<max-size-bytes>" + unpagedMax + "<");
        }
        cluster.startAll();
        cluster.awaitHealthy(TestCluster.PATIENCE);
        try (var cmq = cluster.cmq(cluster.awaitLeader(TestCluster.PATIENCE))) {
            cmq.createQueue(BACKLOG, Map.of()).get(60, TimeUnit.SECONDS);
            cmq.createQueue(ORDERS, Map.of()).get(60, TimeUnit.SECONDS);
            send(cmq, "confirmed");
        }
        var login = cluster.access().credential();
        try (var factory = new ActiveMQConnectionFactory(cluster.access().coreUri());
                var connection = factory.createConnection(login.secretId(), login.secretKey())) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var producer = session.createProducer(session.createQueue(BACKLOG));
            for (var sent = 1; sent <= 32 * megabytes; sent++) {
                var message = session.createBytesMessage();
                message.writeBytes(new byte[32 << 10]);
                producer.send(message);
                if (sent % 32 == 0) {
                    session.commit();
                }
            }
        }
        for (var node : cluster.nodes()) {
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> node.metric("quorummq_raft_log_bytes") < 16 << 20
                            && Files.exists(node.data().resolve("reserve")));
        }
        return cluster.nodes();
    }

    private static void assertServesConsumersUntilAPurgeAdmitsProducers(LocalCluster cluster) throws Exception {
        try (var cmq = cluster.cmq(cluster.awaitLeader(TestCluster.PATIENCE))) {
            assertThatThrownBy(() -> send(cmq, "rejected")).hasStackTraceContaining("min-disk-free");
            var received =
                    cmq.batchReceiveMessage(ORDERS, 16, Duration.ofSeconds(10)).get(60, TimeUnit.SECONDS);
            assertThat(received).map(ReceivedMessage::body).containsExactly("confirmed");

            cmq.clearQueue(BACKLOG).get(60, TimeUnit.SECONDS);

            await().atMost(TestCluster.PATIENCE).ignoreExceptions().until(() -> send(cmq, "accepted") != null);
        }
        cluster.requireAlive();
    }

    private static String send(CmqClient cmq, String body) throws Exception {
        return cmq.sendMessage(ORDERS, body, Duration.ZERO).get(60, TimeUnit.SECONDS);
    }
}
