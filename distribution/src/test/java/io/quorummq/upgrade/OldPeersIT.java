/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster in the middle of its upgrade from 0.4.0 to 0.5.0, whose last node is given the current version instead. */
@LongGroup.Upgrade
final class OldPeersIT {
    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    @SuppressWarnings("try")
    void nodeJoinsOnlyAfterThePreviousUpgradeIsComplete(@TempDir Path directory) throws Exception {
        var recording = ReleaseFixtures.V0_4_0;
        recording.unpack("three-nodes", directory);
        var previous = OldRelease.assemble(directory.resolve("previous"));
        var current = OldRelease.currentInstallation();
        try (var ports = new ReleasePorts(recording);
                var majority = new NodeProcesses(directory);
                var last = new NodeProcesses(directory)) {
            var n1 = majority.start(previous, "n1");
            majority.start(previous, "n2");
            majority.awaitSuccess(n1, "queue", "show", "bodies-core");

            var n3 = last.start(current, "n3");

            assertThat(last.awaitExit()).isNotZero();
            assertThat(last.output())
                    .containsPattern("cannot join its cluster, because node n[12] leads the cluster at feature level 5")
                    .contains("Upgrade all nodes to 0.5.0 first");
            majority.awaitLevel(n1, 5);

            last.start(previous, "n3");
            last.awaitLevel(n3, 6);
            last.killAll();
            last.start(current, "n3");

            last.awaitSuccess(n3, "queue", "show", "bodies-core");
            last.awaitLevel(n3, 6);
        }
    }
}
