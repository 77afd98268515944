/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.system.TestCluster;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches for messages that are confirmed but not delivered as they were sent. A round sends six batches to a node
 * with two shards, kills and restarts it, and receives every message over each protocol. The test encodes and decodes
 * AMQP itself, so that a fault in Proton cannot hide.
 *
 * <p>{@code distribution/src/test/README.md} describes its system properties.
 */
@LongGroup.Seeds
@LongGroup.Limits
final class MessageContentIT {
    private static final Logger LOG = LoggerFactory.getLogger(MessageContentIT.class);

    static {
        // The AMQP client leaks buffers, so a long search leaves them to the garbage collector.
        if (Integer.getInteger(SearchRound.PROPERTY + "minutes", 0) > 0) {
            System.setProperty("io.netty.allocator.type", "unpooled");
            System.setProperty("io.netty.maxDirectMemory", "0");
        }
    }

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void messageIsRejectedOrDeliveredWithEqualContent() throws Exception {
        var seed = TestSeed.get();
        var end = Instant.now().plus(Duration.ofMinutes(Integer.getInteger(SearchRound.PROPERTY + "minutes", 0)));
        int round = Integer.getInteger(SearchRound.PROPERTY + "round", 0);
        var reports = new StringBuilder();

        do {
            var report = run(seed, round);
            LOG.info("Round {} has {}", round++, report.isEmpty() ? "passed" : "failed. " + report);
            reports.append(report);
        } while (Instant.now().isBefore(end)
                && (reports.isEmpty() || Boolean.getBoolean(SearchRound.PROPERTY + "keep-going")));

        assertThat(reports.toString()).isEmpty();
    }

    /** Returns the report of all failures, or an empty string. */
    private String run(long seed, int number) throws Exception {
        var name = "content-" + number;
        var messages = RoundMessages.generate(seed, number, number == 0 ? 40 : 150, false);
        var round = new SearchRound(messages, null);
        var settings = TestCluster.in(directory.resolve(name), "-Xmx1g").settings();
        try (var cluster = new TestCluster(settings.withNodes(1)).create()) {
            var process = cluster.nodes().get(0);
            var node = new SearchNode(
                    process.home(), process::socketAddress, cluster.access().credential(), process::requireAlive);
            round.attempt("the node fails", "node", () -> {
                node.configure(messages.routes());
                process.start();
                cluster.awaitStarted(Link.PATIENCE);
                await().pollInSameThread().atMost(Link.PATIENCE).until(() -> hasCurrentLevel(node));
                round.store(node);
                process.requireAlive();
                process.kill();
                process.start();
                cluster.awaitStarted(Link.PATIENCE);
                round.receive(node);
            });
            var failures = round.failures();
            if (failures.isEmpty()) {
                return "";
            }
            var logs = Path.of("target", "failed-clusters", name).toAbsolutePath();
            cluster.keepLogs(logs);
            return "Failures with -D%s=%d -D%sround=%d, as batch/message/receiver. The node's logs are in %s.%s%n"
                    .formatted(TestSeed.PROPERTY, seed, SearchRound.PROPERTY, number, logs, failures);
        }
    }

    private static boolean hasCurrentLevel(SearchNode node) {
        var status = JsonCodec.parse(node.run("cluster", "status", "--json"), ClusterStatus.class);
        return status.level() == ReplicatedFeatureLevel.OWN;
    }
}
