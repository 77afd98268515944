/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import static io.quorummq.control.placement.planner.ClusterState.EVERY_NODE;
import static io.quorummq.control.placement.planner.ClusterStateBuilder.nodes;
import static io.quorummq.control.placement.planner.ClusterStateBuilder.nodesInZones;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the steps, reasons and obstacles that operators see. */
class PlanPreviewTest {
    @Test
    void settledClusterHasAnEmptyPlan() {
        var empty = new Plan(List.of(), List.of(), List.of());

        assertThat(nodes(1).shard("n1").plan()).isEqualTo(empty);
        assertThat(nodes(2).shard("n1", "n2").plan()).isEqualTo(empty);
        assertThat(nodes(2).copies(EVERY_NODE).shard("n1", "n2").plan()).isEqualTo(empty);
        assertThat(nodes(3).plan()).isEqualTo(empty);
        assertThat(nodes(7).shardsOnFirstNodes(14, 7).paused().plan()).isEqualTo(empty);
    }

    @Test
    void runningMovesAreAssumedToSucceed() {
        var cluster = nodes(4).shard("n3", "n1", "n2")
                .withMove("n3", "n4")
                .shard("n1", "n2", "n3")
                .draining("n3");

        assertThat(cluster.steps()).containsExactly("2: n3 > n4");
        assertThat(cluster.obstacles()).isEmpty();
    }

    @Test
    void hopelessMoveIsShownAsAbortedAndPlannedAgain() {
        var cluster = nodes(5).shard("n1", "n2", "n3")
                .withMove("n3", "n4", ofHours(1))
                .draining("n3");

        assertThat(cluster.steps()).containsExactly("1: abort", "1: n3 > n5");
    }

    @Test
    void maintenanceStopsAllMovesAndListsThem() {
        var cluster = nodes(3).shard("n1", "n2", "n3").withLost("n3").paused();

        assertThat(cluster.next()).isEqualTo("none");
        assertThat(cluster.steps()).containsExactly("1: n3 > n3");
        assertThat(cluster.obstacles())
                .containsExactly("No move begins until the maintenance of the cluster has ended.");
    }

    @Test
    void backupDelaysMovesOfWorkingReplicasAndListsThem() {
        var drain = nodes(4).shard("n1", "n2", "n3").draining("n3").backingUp("n3");

        assertThat(drain.next()).isEqualTo("none");
        assertThat(drain.steps()).containsExactly("1: n3 > n4");
        assertThat(drain.obstacles())
                .containsExactly(
                        "Only moves that restore a missing replica begin until the backup on n3 has finished.");
        assertThat(drain.backingUp().next()).isEqualTo("1: n3 > n4");

        var imbalance = nodes(4).shardsOnFirstNodes(4, 3);
        assertThat(imbalance.next()).endsWith("> n4");
        assertThat(imbalance.backingUp("n4").next()).isEqualTo("none");
    }

    @Test
    void backupDoesNotDelayRepairs() {
        assertThat(nodes(3).shard("n1", "n2", "n3")
                        .withLost("n3")
                        .backingUp("n1")
                        .next())
                .isEqualTo("1: n3 > n3");
        assertThat(nodes(4).shard("n1", "n2", "n3").dead("n3").backingUp("n1").next())
                .isEqualTo("1: n3 > n4");
    }

    @Test
    void stepsHaveReasons() {
        assertThat(firstReason(nodes(4).shard("n1", "n2", "n3").draining("n3"))).isEqualTo("n3 is being drained");
        assertThat(firstReason(nodes(4).shard("n1", "n2", "n3").dead("n3"))).isEqualTo("n3 has been silent for 11 min");
        assertThat(firstReason(nodes(4).shardsOnFirstNodes(2, 3))).isEqualTo("n2 has 2 replicas and n4 has 0");
        assertThat(firstReason(nodesInZones("aabc").shard("n1", "n2", "n3")))
                .isEqualTo("zone a has 2 copies of the shard");
    }

    private static String firstReason(ClusterStateBuilder cluster) {
        return cluster.plan().steps().get(0).reason();
    }

    @Test
    void silentNodeIsReportedWithItsDeadline() {
        var cluster = nodes(4).shard("n1", "n2", "n4").silent(ofMinutes(3), "n4");

        assertThat(cluster.obstacles())
                .containsExactly(
                        "n4 has been silent for 3 min, and its replicas are not rebuilt until it has been silent for 10 min.");
        assertThat(cluster.stoppedCleanly(ofSeconds(20), "n4").obstacles())
                .singleElement()
                .asString()
                .contains("20 s after a clean shutdown")
                .endsWith("for 1 h.");
    }

    @Test
    void shardsAreUnderReplicatedUntilTheirRepairHasFinished() {
        var cluster = nodes(5).shard("n1", "n2", "n3")
                .withMove("n3", "n4")
                .shard("n1", "n2", "n4")
                .shard("n1", "n5")
                .shard("n1", "n2", "n5")
                .withoutLeader()
                .dead("n3");

        assertThat(cluster.plan().underReplicated()).containsExactly(1, 3);
    }

    @Test
    void deadVotersOfShardZeroAreReportedBeforeItsMajorityIsAtRisk() {
        var cluster = nodes(5).shard("n1", "n2", "n3");

        assertThat(cluster.dead("n5").obstacles()).isEmpty();
        assertThat(cluster.dead("n4").obstacles())
                .containsExactly(
                        "n4 and n5 are dead but still vote in shard 0, and one more failure would cost shard 0 its majority: run 'quorummq cluster remove NODE' for each node that will not return.");
    }

    @Test
    void deadNodeOfThreeNeedsAnOperator() {
        var cluster = nodes(3).shardsOnFirstNodes(3, 3).dead("n3");

        assertThat(cluster.obstacles())
                .containsExactly(
                        "n3 is dead but still votes in shard 0, and one more failure would cost shard 0 its majority: run 'quorummq cluster remove n3' if the node will not return.",
                        "The dead node n3 cannot be replaced in shards 1, 2 and 3 because no other node can take a copy: restart it, replace it or add a node.");
    }
}
