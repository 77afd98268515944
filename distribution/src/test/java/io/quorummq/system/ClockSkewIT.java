/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.testing.LongGroup;
import io.quorummq.torture.history.ClientHistory;
import io.quorummq.torture.load.LoadSettings;
import io.quorummq.torture.load.TortureLoad;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that messages are neither early nor an hour late when one node's clock is off by an hour, regardless of which
 * node is the leader and which nodes stop.
 */
@LongGroup.Failover
final class ClockSkewIT {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration PATIENCE = TestCluster.PATIENCE;
    private static final Duration POLL = Duration.ofMillis(100);
    /** The maximum lateness. After a failover, Artemis' client may wait ten seconds for a response that was lost. */
    private static final Duration LATE_MAX = Duration.ofSeconds(20);

    private static final Duration LEASE = Duration.ofSeconds(20);
    /**
     * The maximum time to poll for a leased message while the cluster is disrupted, stopped and started, which takes
     * minutes on a busy machine.
     */
    private static final Duration ASKING_MAX = PATIENCE.multipliedBy(5);

    /** The maximum earliness. The cluster clock may run 5% fast for a while after it was corrected. */
    private static final Duration EARLY_MAX = Duration.ofMillis(500);

    @Test
    void delaysAndLeasesStayOnTimeWhenNodeClocksJump(@TempDir Path directory) throws Exception {
        TestCluster.in(directory).with(Set.of(FaultPrerequisite.CLOCK)).use(cluster -> {
            cluster.startAll();
            cluster.awaitHealthy(PATIENCE);
            var history = new ClientHistory(System::nanoTime);
            try (var load = load(cluster, history)) {
                load.start();
                var overJumps = leaseEnd(cluster, "held-over-jumps");
                load.faultStarted("clocks");
                jump(cluster);
                load.faultEnded();
                var overStops = leaseEnd(cluster, "held-over-stops");
                load.faultStarted("stops");
                restartWith(cluster, cluster.nodes().get(0), HOUR);
                cluster.nodes().get(0).clock().set(Duration.ZERO);
                restartWith(cluster, cluster.nodes().get(1), HOUR.negated());
                load.faultEnded();
                load.stopSending();
                load.drain(TestCluster.DRAIN_MAX);
                assertThat(List.of(overJumps.get(), overStops.get()))
                        .allSatisfy(after -> assertThat(after).isGreaterThan(LEASE.minus(EARLY_MAX)));
            }
            var verdict = history.check();
            verdict.requireValid();
            assertThat(verdict.counts().latest()).isLessThan(LATE_MAX);
        });
    }

    private static TortureLoad load(LocalCluster cluster, ClientHistory history) {
        return new TortureLoad(
                cluster.access(),
                history,
                LoadSettings.of(120, 100),
                System::nanoTime,
                InstantSource.system(),
                new SplittableRandom(1));
    }

    /** Leases a message and polls for it in the background. The future yields how long the message stayed invisible. */
    private static Future<Duration> leaseEnd(LocalCluster cluster, String queue) throws Exception {
        try (var cmq = cluster.cmq(cluster.awaitLeader(PATIENCE))) {
            cmq.createQueue(queue, Map.of("visibilityTimeout", Long.toString(LEASE.toSeconds())))
                    .get();
            cmq.sendMessage(queue, "held", Duration.ZERO).get();
            var asked = System.nanoTime();
            assertThat(cmq.receiveMessage(queue, Duration.ofSeconds(5)).get()).isPresent();
            return CompletableFuture.supplyAsync(() -> {
                await().atMost(ASKING_MAX)
                        .pollInterval(POLL)
                        .ignoreExceptions()
                        .until(() -> isRedelivered(cluster, queue));
                return Duration.ofNanos(System.nanoTime() - asked);
            });
        }
    }

    private static boolean isRedelivered(LocalCluster cluster, String queue) throws Exception {
        var leader = cluster.leader();
        if (leader.isEmpty()) {
            return false;
        }
        try (var cmq = cluster.cmq(leader.get())) {
            return cmq.receiveMessage(queue, Duration.ofSeconds(1)).get().isPresent();
        }
    }

    private static void jump(LocalCluster cluster) throws Exception {
        var first = cluster.awaitLeader(PATIENCE);
        first.clock().set(HOUR);
        var second = cluster.awaitOtherLeader(first, PATIENCE);
        awaitAhead(cluster, Map.of(first, HOUR));
        assertStatusReportsSkew(cluster, first);
        first.clock().set(Duration.ZERO);
        awaitAhead(cluster, Map.of());
        second.clock().set(HOUR.negated());
        assertThat(cluster.awaitOtherLeader(second, PATIENCE)).isNotEqualTo(second);
        awaitAhead(cluster, Map.of(second, HOUR.negated()));
        second.clock().set(Duration.ZERO);
        awaitAhead(cluster, Map.of());
    }

    /** Simulates a power failure of all nodes, after which one node's clock is wrong. */
    private static void restartWith(LocalCluster cluster, LocalNode wrong, Duration ahead) throws Exception {
        cluster.killAll();
        wrong.clock().set(ahead);
        cluster.startAll();
        awaitAhead(cluster, Map.of(wrong, ahead));
        assertThat(cluster.awaitOtherLeader(wrong, PATIENCE)).isNotEqualTo(wrong);
    }

    /**
     * Waits until every node knows the cluster time, with the given nodes reporting their clock offsets and all others
     * reporting none.
     */
    private static void awaitAhead(LocalCluster cluster, Map<LocalNode, Duration> wrong) {
        await().atMost(PATIENCE).pollInterval(POLL).ignoreExceptions().untilAsserted(() -> {
            for (var node : cluster.nodes()) {
                var expected = wrong.getOrDefault(node, Duration.ZERO).toSeconds();
                assertThat(node.metric("quorummq_clock_ahead_seconds"))
                        .as(node.label())
                        .isBetween(expected - 2.0, expected + 2.0);
            }
        });
    }

    private static void assertStatusReportsSkew(LocalCluster cluster, LocalNode wrong) throws Exception {
        var said = cluster.nodes().get(0).command("cluster", "status", "--json").out();
        var status = JsonCodec.parse(said, ClusterStatus.class);
        var replicas = status.shards().get(0).replicas();
        assertThat(replicas)
                .filteredOn(one -> one.id().equals(wrong.label()))
                .extracting(ReplicaStatus::clockAheadSeconds)
                .allSatisfy(seconds -> assertThat(seconds).isBetween(3598.0, 3602.0));
        assertThat(replicas)
                .filteredOn(one -> !one.id().equals(wrong.label()))
                .hasSize(2)
                .extracting(ReplicaStatus::clockAheadSeconds)
                .allSatisfy(seconds -> assertThat(seconds).isBetween(-2.0, 2.0));
        assertThat(status.warnings())
                .anyMatch(warning -> warning.startsWith("the clock of " + wrong.label() + " is 3"));
        assertThat(Files.readString(wrong.home().resolve("log").resolve("quorummq.log")))
                .contains("time synchronization", "transferring leadership to that node");
    }
}
