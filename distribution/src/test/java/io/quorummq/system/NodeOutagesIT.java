/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code torture --node-outages} with a fault that affects one node. */
@Tag("torture")
@LongGroup.FaultsOverload
final class NodeOutagesIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void killedNodeIsReportedApartFromTheOthers() throws Exception {
        var outcome = DistributionLauncher.testTools(directory)
                .run(
                        Duration.ofMinutes(15),
                        "torture",
                        "--node-outages",
                        "--faults=kill-follower",
                        "--rate=30",
                        "--longest=2",
                        "--election-timeout=3000",
                        "--allow-long-outages",
                        "--directory=" + directory.resolve("cluster"));

        assertThat(outcome.exitCode()).as("%s%s", outcome.out(), outcome.err()).isZero();
        var row = Pattern.compile("(?m)^\\| kill-follower \\| 1 \\| (\\d+) \\| (\\d+) \\|$")
                .matcher(outcome.out());
        assertThat(row.find()).as(outcome.out()).isTrue();
        assertThat(Long.parseLong(row.group(1))).isGreaterThan(Long.parseLong(row.group(2)));
        assertThat(outcome.out()).containsPattern("outage by node: n1 \\d+ ms, n2 \\d+ ms, n3 \\d+ ms");
    }
}
