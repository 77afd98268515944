/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.localcluster.LocalCluster;
import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a Spring Boot application, with local transactions and with XA, while its queues move to three shards and their leaders are killed. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@LongGroup.Shards
final class SpringAcrossShardsIT {
    private static final Logger LOG = LoggerFactory.getLogger(SpringAcrossShardsIT.class);

    @TempDir
    Path directory;

    @Test
    void eachNumberExistsOnceAfterTwoSplitsAndTheLossOfEachLeader() throws Exception {
        TestCluster.in(directory).use(cluster -> {
            cluster.disableLeaderBalancing();
            cluster.startAll();
            var spring = ExternalClientProgram.springBoot(directory);
            cluster.awaitHealthy(PATIENCE);
            try (var local = new SpringRingProcess("local", spring, cluster, directory);
                    var xa = new SpringRingProcess("xa", spring, cluster, directory)) {
                var rings = List.of(local, xa);
                SpringRingProcess.awaitProgress(rings, "On one shard");

                for (var prefix : List.of("orders", "shipping")) {
                    split(cluster, prefix);
                    SpringRingProcess.awaitProgress(rings, "After the split of " + prefix);
                }
                assertThat(cluster.shards().list().shards()).hasSize(3);
                for (var shard = 0; shard < 3; shard++) {
                    cluster.awaitHealthy(PATIENCE);
                    var leader = cluster.awaitLeader(shard, PATIENCE);
                    leader.kill();
                    cluster.awaitOtherLeader(shard, leader, PATIENCE);
                    leader.start();
                    SpringRingProcess.awaitProgress(rings, "After the kill of the leader of shard " + shard);
                }
                cluster.awaitHealthy(PATIENCE);

                for (var ring : rings) {
                    assertThat(ring.finish())
                            .as(ring.describe("At the end"))
                            .containsExactlyInAnyOrderElementsOf(SpringRingProcess.NUMBERS);
                }
            }
        });
    }

    /** A split is cancelled if a transaction manager is too slow to commit, as it can be on a busy machine. */
    private static void split(LocalCluster cluster, String prefix) {
        await().atMost(PATIENCE.multipliedBy(2)).untilAsserted(() -> {
            var result = cluster.awaitLeader(PATIENCE)
                    .command("shard", "split", "--tenant=default", "--prefix=" + prefix, "--spread");
            LOG.info("{}{}", result.out(), result.err());
            assertThat(result.exitCode()).as(result.err()).isZero();
        });
    }
}
