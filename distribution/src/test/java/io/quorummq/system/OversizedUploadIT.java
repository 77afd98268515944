/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.TestCluster.PATIENCE;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that three nodes with small disks reject uploads that do not fit, give the reason, keep serving, and get their space
 * back while they are idle.
 */
@LongGroup.Limits
final class OversizedUploadIT {
    private static final int MB = 1 << 20;
    private static final int DISK_MEGABYTES = 600;
    private static final long MIN_DISK_FREE_BYTES = 256L * MB;
    private static final long SPARE_BYTES = 100L * MB;

    /** The Raft log keeps its newest segments. */
    private static final long TOLERANCE_BYTES = 25L * MB;

    /** Larger than a whole disk. */
    private static final long CORE_BYTES = 700L * MB;

    /** Qpid JMS has the whole body in memory. Together with its copy in the log, it is twice the spare space. */
    private static final int AMQP_BYTES = 100 * MB;

    private final Map<LocalNode, Long> freeBefore = new HashMap<>();
    private LocalCluster cluster;

    @Test
    void oversizedUploadsAreRejectedAndTheDisksAreAsBefore(@TempDir Path directory) throws Exception {
        var settings = TestCluster.in(directory).settings();
        new TestCluster(settings.withNeeds(Set.of(FaultPrerequisite.DISKS)).withDisksOf(DISK_MEGABYTES))
                .use(started -> {
                    start(started);
                    var leader = cluster.awaitLeader(PATIENCE);
                    var follower = cluster.followers().get(0);

                    assertRejected(
                            "at most 65536 in queue limited",
                            () -> sendCore(follower, "limited", zeros(CORE_BYTES, null)));
                    assertRejected("at most 65536 in queue limited", () -> sendAmqp(leader, "limited"));
                    assertRejected("min-disk-free", () -> sendCore(leader, "open", zeros(CORE_BYTES, null)));
                    assertRejected("min-disk-free", () -> sendAmqp(follower, "open"));
                    assertRejected(
                            "min-disk-free",
                            () -> sendAmqp(leader, "open"),
                            () -> sendCore(leader, "open", zeros(AMQP_BYTES, null)),
                            () -> sendCore(follower, "open", zeros(AMQP_BYTES, null)));

                    killLeaderDuringAnUpload(cluster.awaitLeader(PATIENCE));

                    assertThat(cluster.nodes()).noneMatch(node -> node.output().contains("Low disk space"));
                    try (var cmq = cluster.cmq(follower)) {
                        for (var queue : List.of("limited", "open")) {
                            cmq.sendMessage(queue, "next", Duration.ZERO).get(30, SECONDS);
                            assertThat(cmq.batchReceiveMessage(queue, 16, Duration.ofSeconds(10))
                                            .get(30, SECONDS))
                                    .singleElement()
                                    .matches(message -> message.body().equals("next"));
                        }
                    }
                });
    }

    private void start(LocalCluster created) throws Exception {
        cluster = created;
        cluster.startAll();
        cluster.awaitHealthy(PATIENCE);
        try (var cmq = cluster.cmq(cluster.awaitLeader(PATIENCE))) {
            cmq.createQueue("limited", Map.of("maxMsgSize", "65536")).get(30, SECONDS);
        }
        for (var node : cluster.nodes()) {
            await().atMost(PATIENCE)
                    .until(() -> node.data().resolve("reserve").toFile().length() == MIN_DISK_FREE_BYTES / 4);
            node.disk().fillUntil(MIN_DISK_FREE_BYTES + SPARE_BYTES);
            freeBefore.put(node, node.disk().freeBytes());
        }
    }

    private void assertRejected(String reason, Callable<?>... uploads) {
        for (var upload :
                List.of(uploads).stream().map(OversizedUploadIT::inBackground).toList()) {
            assertThatThrownBy(() -> upload.get(PATIENCE.toSeconds(), SECONDS))
                    .hasCauseInstanceOf(JMSException.class)
                    .hasMessageContaining(reason);
        }
        awaitDisksAsBefore();
    }

    private void killLeaderDuringAnUpload(LocalNode leader) throws Exception {
        var end = new CompletableFuture<Void>();
        var free = leader.disk().freeBytes();
        var upload = inBackground(() -> sendCore(leader, "open", zeros(28L * MB, end)));
        await().atMost(PATIENCE).until(() -> leader.disk().freeBytes() < free - 27L * MB);

        leader.kill();
        cluster.awaitOtherLeader(leader, PATIENCE);
        end.complete(null);
        leader.start();
        cluster.awaitHealthy(PATIENCE);

        assertThatThrownBy(() -> upload.get(PATIENCE.toSeconds(), SECONDS)).hasCauseInstanceOf(JMSException.class);
        awaitDisksAsBefore();
    }

    private void awaitDisksAsBefore() {
        await().atMost(PATIENCE)
                .untilAsserted(() -> freeBefore.forEach(
                        (node, before) -> assertThat(node.disk().freeBytes())
                                .as("free bytes of %s", node)
                                .isGreaterThan(before - TOLERANCE_BYTES)));
    }

    private boolean sendCore(LocalNode node, String queue, InputStream body) throws JMSException {
        try (var connection = connect(new ActiveMQConnectionFactory("tcp://" + node.at(Port.CORE)))) {
            var session = connection.createSession();
            var message = session.createBytesMessage();
            message.setObjectProperty("JMS_AMQ_InputStream", body);
            session.createProducer(session.createQueue(queue)).send(message);
            return true;
        }
    }

    private boolean sendAmqp(LocalNode node, String queue) throws JMSException {
        try (var connection = connect(new JmsConnectionFactory("amqp://" + node.at(Port.AMQP)))) {
            var session = connection.createSession();
            var message = session.createBytesMessage();
            message.writeBytes(new byte[AMQP_BYTES]);
            session.createProducer(session.createQueue(queue)).send(message);
            return true;
        }
    }

    private Connection connect(ConnectionFactory factory) throws JMSException {
        var login = cluster.access().credential();
        return factory.createConnection(login.secretId(), login.secretKey());
    }

    /** Returns a stream that waits at its end for the future, if there is one. */
    private static InputStream zeros(long bytes, Future<?> end) {
        return new InputStream() {
            private long left = bytes;

            @Override
            public int read() throws IOException {
                return read(new byte[1], 0, 1) < 0 ? -1 : 0;
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                var count = (int) Math.min(left, length);
                left -= count;
                if (count == 0 && end != null) {
                    assertThat(end).succeedsWithin(PATIENCE.multipliedBy(2));
                }
                return count == 0 ? -1 : count;
            }
        };
    }

    private static Future<?> inBackground(Callable<?> call) {
        var task = new FutureTask<>(call);
        new Thread(task).start();
        return task;
    }
}
