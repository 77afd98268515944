/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.testing.MissingPrerequisite;
import io.quorummq.testing.Rotation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code torture --standby} with the faults that exchange the roles of the sites. A complete build runs all. */
@Tag("torture")
final class StandbyTortureIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void switchoverLosesNothingAndPromotionOnlyWhatItDeclares() throws Exception {
        var missing = FaultPrerequisite.NETWORK.missing();
        if (missing.isPresent()) {
            MissingPrerequisite.report("the faults of a standby: " + missing.get());
            return;
        }
        var rotation = Rotation.current();

        var outcome = DistributionLauncher.assembled(directory)
                .run(
                        Duration.ofMinutes(50),
                        "torture",
                        "--standby",
                        "--rate=30",
                        "--longest=2",
                        "--election-timeout=3000",
                        "--faults=" + (rotation.isComplete() ? "all" : "crashed-switchover,forced-promotion"),
                        "--seed=" + rotation.seed(),
                        "--directory=" + directory.resolve("sites"));

        assertThat(outcome.exitCode()).as("%s%s", outcome.out(), outcome.err()).isZero();
        assertThat(outcome.out())
                .containsPattern("[1-9]\\d* messages confirmed")
                .contains("all guarantees held");
    }
}
