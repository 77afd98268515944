/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the benchmarks that store data and kill nodes, with very little data. Their times are not checked. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@LongGroup.Packages
final class StoredDataBenchIT {
    @TempDir
    private Path directory;

    @Test
    void backlogIsCountedBrowsedAndDrainedAfterRestart() throws Exception {
        assertThat(bench("backlog", "--messages=10000"))
                .containsPattern("\"restartMillis\": ?[1-9]")
                .containsPattern("\"received\": ?10000\\b")
                .containsPattern("\"exactlyOnce\": ?true");
    }

    @Test
    void outageIsMeasuredAndBacklogSurvivesFailover() throws Exception {
        var report = bench(
                "failover",
                "--kills=1",
                "--idle-queues=0",
                "--messages=4000",
                "--queues=4",
                "--dead-letters=300",
                "--settle=3",
                "--election-timeout=1500");

        assertThat(report)
                .containsPattern("\"outageMedianMillis\": ?[1-9]")
                .containsPattern("\"firstDeliveryMedianMillis\": ?[1-9]")
                .contains("\"deadLetters\"")
                .containsPattern("\"received\": ?4000\\b")
                .containsPattern("\"exactlyOnce\": ?true");
    }

    private String bench(String... arguments) throws Exception {
        var command = new ArrayList<>(List.of("bench"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--heap=256m", "--json", "--directory=" + directory));

        var result =
                DistributionLauncher.testTools(directory).run(Duration.ofMinutes(8), command.toArray(String[]::new));

        assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
        return result.out();
    }
}
