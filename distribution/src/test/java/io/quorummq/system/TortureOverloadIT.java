/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the overload faults of {@code torture}. Unlike those of {@link TortureIT}, they tolerate a busy machine, so they
 * run in parallel with the other system tests. They need the default heap: with 128 MB, the transactions that the
 * limits allow can raise the memory alarm on a busy machine.
 */
@Tag("fault")
@OnlyWithAllFaults
final class TortureOverloadIT {
    static final List<String> FAULTS =
            List.of("leak-connections", "leak-queues", "leak-transactions", "many-queues", "poison-message");

    private static final Logger LOG = LoggerFactory.getLogger(TortureOverloadIT.class);

    @Test
    @Timeout(value = 35, unit = TimeUnit.MINUTES)
    void clusterSurvivesLargeBacklogsAndMisbehavingClients(@TempDir Path directory) throws Exception {
        var outcome = DistributionLauncher.assembled(directory)
                .run(
                        Duration.ofMinutes(30),
                        "torture",
                        "--seed=" + TortureIT.SEED,
                        "--faults=" + String.join(",", FAULTS),
                        "--rate=40",
                        "--election-timeout=3000",
                        "--backlog-queues=12",
                        "--backlog-queue-size=24M",
                        "--directory=" + directory.resolve("cluster"));

        LOG.info("{}", outcome.out());
        assertThat(outcome.exitCode()).as(outcome.out() + outcome.err()).isZero();
        assertThat(directory).isDirectoryNotContaining(file -> Files.isDirectory(file));
    }
}
