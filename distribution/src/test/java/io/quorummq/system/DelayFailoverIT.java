/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.testing.LongGroup;
import io.quorummq.torture.history.ClientHistory;
import io.quorummq.torture.load.LoadDestinationKind;
import io.quorummq.torture.load.LoadProtocol;
import io.quorummq.torture.load.LoadSettings;
import io.quorummq.torture.load.TortureLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests that delayed messages, of which only a few fit in memory, reach clients of all protocols on time and never
 * early. Leaders and the whole cluster are killed while the messages are sent and while they become due.
 *
 * <p>For a longer run, set these properties after {@code quorummq.test.}: {@code messages=2700000}, {@code rate=2000}
 * per second, {@code delay-from=1800} and {@code delay-to=3600} in seconds, {@code delay-heap=512m}, and
 * {@code java-options=-XX:TieredStopAtLevel=4}. The test itself needs 125 bytes per message.
 */
@LongGroup.Failover
final class DelayFailoverIT {
    private static final Logger LOG = LoggerFactory.getLogger(DelayFailoverIT.class);

    private static final int MESSAGES = Integer.getInteger("quorummq.test.messages", 4000);
    private static final int RATE = Integer.getInteger("quorummq.test.rate", 200);
    private static final int FROM_SECONDS = Integer.getInteger("quorummq.test.delay-from", 10);
    private static final int TO_SECONDS = Integer.getInteger("quorummq.test.delay-to", 40);
    private static final String HEAP = System.getProperty("quorummq.test.delay-heap", "256m");
    private static final int BODY_LENGTH = 1024;
    private static final int SENDERS_PER_PROTOCOL = 1;
    /** Chosen so that nearly three quarters of all messages are delayed. */
    private static final int DELAYED_PER_PROTOCOL = 6;

    private static final long MEMORY_BYTES = Math.min(64L << 20, MESSAGES * 60L);

    private static final String FAR = "next-year";
    private static final int FAR_MESSAGES = 16;
    private static final Duration PATIENCE = TestCluster.PATIENCE.plusSeconds(TO_SECONDS);
    private static final int CALL_SECONDS_MAX = 40;

    private final ClientHistory history = new ClientHistory(System::nanoTime);

    @Test
    @Timeout(value = 6, unit = TimeUnit.HOURS)
    void delayedMessagesSurviveThreeLeaderKillsAndFullClusterKill(@TempDir Path directory) throws Exception {
        TestCluster.in(directory, "-Xmx" + HEAP).use(cluster -> {
            for (var node : cluster.nodes()) {
                new BrokerXmlEditor(node.home())
                        .replace(
                                "(<broker-plugin class-name=\"io.quorummq.core.artemis.QueuePlugin\")/>",
                                "$1><property key=\"delayed-bytes-max\" value=\"" + MEMORY_BYTES
                                        + "\"/></broker-plugin>");
            }
            cluster.startAll();
            cluster.awaitHealthy(PATIENCE);
            sendDistantMessages(cluster);
            try (var load = load(cluster)) {
                load.start();
                awaitCount(history::acknowledgements, MESSAGES / 4);
                killLeader(cluster, load);
                awaitCount(history::acknowledgements, MESSAGES / 2);
                killAll(cluster, load);
                awaitCount(history::acknowledgements, MESSAGES);
                load.stopSending();
                var allDue = Instant.now().plusSeconds(TO_SECONDS);
                for (int death = 0; death < 2; death++) {
                    awaitMoreReceptions(allDue);
                    killLeader(cluster, load);
                }
                load.drain(TestCluster.DRAIN_MAX);
            }
            LOG.info("Three leaders and one cluster killed: {}", history.check().summary());
            history.check().requireValid();
            assertThat(LoadProtocol.values())
                    .allMatch(protocol -> history.receivers().stream()
                            .anyMatch(client -> client.startsWith(protocol.label() + ".later.")));
            assertDistantMessages(cluster);
            assertThat(cluster.nodes().get(0).command("cluster", "verify")).matches(NodeCommandResult::isSuccess);
        });
    }

    private TortureLoad load(LocalCluster cluster) {
        var settings = new LoadSettings(
                BODY_LENGTH,
                SENDERS_PER_PROTOCOL,
                DELAYED_PER_PROTOCOL,
                FROM_SECONDS,
                TO_SECONDS,
                RATE,
                LoadDestinationKind.QUEUES);
        return new TortureLoad(
                cluster.access(), history, settings, System::nanoTime, InstantSource.system(), new SplittableRandom(1));
    }

    private static void killLeader(LocalCluster cluster, TortureLoad load) throws Exception {
        var leader = cluster.awaitLeader(PATIENCE);
        load.faultStarted("leader");
        leader.kill();
        assertThat(cluster.awaitOtherLeader(leader, PATIENCE)).isNotEqualTo(leader);
        leader.start();
        cluster.awaitHealthy(PATIENCE);
        load.faultEnded();
    }

    private static void killAll(LocalCluster cluster, TortureLoad load) throws Exception {
        load.faultStarted("all");
        cluster.killAll();
        cluster.startAll();
        cluster.awaitHealthy(PATIENCE);
        load.faultEnded();
    }

    /**
     * Waits until more messages have been received or all are due. On a slow machine, the last messages may already
     * have been received during the previous failover.
     */
    private void awaitMoreReceptions(Instant allDue) {
        var least = history.receptions() + MESSAGES / 100;
        await().atMost(PATIENCE)
                .until(() -> history.receptions() >= least || Instant.now().isAfter(allDue));
    }

    /** Waits for the count to reach the given value, for as long as it keeps growing. */
    private static void awaitCount(LongSupplier count, long least) {
        while (count.getAsLong() < least) {
            var before = count.getAsLong();
            await().atMost(PATIENCE).until(() -> count.getAsLong() > before);
        }
    }

    private static void sendDistantMessages(LocalCluster cluster) throws Exception {
        try (var cmq = cluster.cmq(cluster.awaitLeader(PATIENCE))) {
            of(cmq.createQueue(FAR, Map.of("msgRetentionSeconds", "1296000")));
            of(cmq.batchSendMessage(FAR, Collections.nCopies(FAR_MESSAGES, "later"), Duration.ofDays(10)));
        }
    }

    /**
     * Asserts that the messages due long after the test are still delayed and counted, and that clearing the queue
     * deletes them.
     */
    private static void assertDistantMessages(LocalCluster cluster) throws Exception {
        try (var cmq = cluster.cmq(cluster.awaitLeader(PATIENCE))) {
            assertThat(counts(cmq)).containsExactly(0L, 0L, (long) FAR_MESSAGES);
            of(cmq.clearQueue(FAR));
            assertThat(counts(cmq)).containsExactly(0L, 0L, 0L);
        }
    }

    private static List<Long> counts(CmqClient cmq) throws Exception {
        var counts = of(cmq.queueAttributes(FAR));
        return List.of(counts.activeMessages(), counts.inactiveMessages(), counts.delayedMessages());
    }

    private static <T> T of(Future<T> call) throws Exception {
        return call.get(CALL_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
