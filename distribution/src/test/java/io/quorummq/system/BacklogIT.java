/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.testing.LongGroup;
import io.quorummq.torture.ResourceBaseline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests that a backlog larger than the heap uses disk rather than memory, and that all nodes release both when it is
 * drained.
 */
@LongGroup.Limits
final class BacklogIT {
    private static final Logger LOG = LoggerFactory.getLogger(BacklogIT.class);
    private static final String HEAP = "-Xmx128m";
    private static final int BYTES = 4000;
    /** The size of the backlog. For the full-size run, use {@code -Dquorummq.test.backlog=200000}. */
    private static final int MESSAGES = Integer.getInteger("quorummq.test.backlog", 48_000);

    private static final Duration BACK_MAX = Duration.ofMinutes(2);

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void backlogLargerThanHeapIsDrainedOnceAndFreesDiskAndHeap(@TempDir Path directory) throws Exception {
        TestCluster.in(directory, HEAP).use(cluster -> {
            cluster.startAll();
            cluster.awaitHealthy(TestCluster.PATIENCE);
            load(cluster, MESSAGES / 20);
            var before = ResourceBaseline.of(cluster.nodes());

            load(cluster, MESSAGES);

            await().atMost(BACK_MAX)
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(before.excess(ResourceBaseline.of(cluster.nodes())))
                            .isEmpty());
            LOG.info(
                    "{} messages of {} bytes; before: {}; after: {}",
                    MESSAGES,
                    BYTES,
                    before,
                    ResourceBaseline.of(cluster.nodes()));
            cluster.awaitHealthy(TestCluster.PATIENCE);
            assertThat(cluster.nodes().get(0).command("cluster", "verify")).matches(NodeCommandResult::isSuccess);
        });
    }

    /**
     * Fills a queue with the given number of messages and then drains it. The command fails if a message is lost or
     * duplicated.
     */
    private static void load(LocalCluster cluster, int messages) throws Exception {
        var leader = cluster.awaitLeader(TestCluster.PATIENCE);
        var outcome = leader.command(
                "bench",
                "--uri=tcp://" + leader.at(Port.CORE),
                "--protocol=core",
                "--home=" + leader.home(),
                "--messages=" + messages,
                "--message-size=" + BYTES,
                "--producers=4",
                "--consumers=4",
                "--outstanding=256",
                "--ack-every=50",
                "--drain",
                "--quiet=30");
        assertThat(outcome).matches(NodeCommandResult::isSuccess);
    }
}
