/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import static io.quorummq.control.placement.planner.ClusterStateBuilder.GB;
import static io.quorummq.control.placement.planner.ClusterStateBuilder.nodes;
import static io.quorummq.control.placement.planner.ClusterStateBuilder.nodesInZones;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests when the planner rebuilds lost and dead replicas, and when it must not. */
class HealingTest {
    @Test
    void deadNodeIsReplacedAfterTheConfiguredSilence() {
        var cluster = nodes(4).shard("n1", "n2", "n3");

        assertThat(cluster.silent(ofSeconds(599), "n3").next()).isEqualTo("none");
        assertThat(cluster.silent(ofMinutes(10), "n3").next()).isEqualTo("1: n3 > n4");
    }

    @Test
    void allReplicasOfADeadNodeAreSpreadOverTheOthers() {
        var cluster = nodes(7).shard("n1", "n2", "n7")
                .shard("n3", "n4", "n7")
                .shard("n5", "n6", "n7")
                .dead("n7");

        assertThat(cluster.steps()).hasSize(3);
        assertThat(cluster.settledCounts()).doesNotContainKey("n7");
        assertThat(cluster.settledCounts().values()).containsOnly(1, 2);
    }

    @Test
    void healingCanBeTurnedOff() {
        var cluster = nodes(4).healAfter(Duration.ZERO).shard("n1", "n2", "n3").silent(ofHours(5), "n3");

        assertThat(cluster.next()).isEqualTo("none");
        assertThat(cluster.obstacles())
                .contains("n3 has been silent for 5 h, and its replicas are not rebuilt because healing is off.");
    }

    @Test
    void shardWithoutALeaderIsNeverForced() {
        var cluster = nodes(9).shard("n1", "n2", "n3").withLost("n3").withoutLeader();

        assertThat(cluster.next()).isEqualTo("none");
        assertThat(cluster.obstacles())
                .singleElement()
                .asString()
                .startsWith("There is no leader for shard 1, and members are never changed by force");
    }

    @Test
    void shardWithoutAnUpToDateMajorityIsNotChanged() {
        var cluster = nodes(4).shard("n1", "n2", "n3").withLagging("n2").withLost("n3");

        assertThat(cluster.next()).isEqualTo("none");
        assertThat(cluster.obstacles())
                .contains("No replicas of shard 1 are moved until a majority of them is up to date.");
    }

    @Test
    void nodeThatOnlyThePlannerMissesIsNotReplaced() {
        var cluster = nodes(5).shard("n1", "n2", "n3").silentToPlanner(ofHours(1), "n3");

        assertThat(cluster.next()).isEqualTo("none");
        assertThat(cluster.plan().underReplicated()).isEmpty();
        assertThat(cluster.obstacles())
                .singleElement()
                .asString()
                .endsWith("whose leader has not confirmed the failure.");
    }

    @Test
    void newPlannerCountsTheSilenceAnew() {
        var cluster = nodes(4).shard("n1", "n2", "n3")
                .silentToLeaders(ofHours(1), "n3")
                .silentToPlanner(ofMinutes(1), "n3");

        assertThat(cluster.next()).isEqualTo("none");
    }

    @Test
    void newShardLeaderConfirmsADeathWithinThirtySeconds() {
        var cluster = nodes(4).shard("n1", "n2", "n3").dead("n3");

        assertThat(cluster.silentToLeaders(ofSeconds(29), "n3").next()).isEqualTo("none");
        assertThat(cluster.silentToLeaders(ofSeconds(30), "n3").next()).isEqualTo("1: n3 > n4");
    }

    @Test
    void shortHealingDelayAlsoAppliesToTheShardLeader() {
        var cluster = nodes(4).healAfter(ofSeconds(5)).shard("n1", "n2", "n3").silent(ofSeconds(5), "n3");

        assertThat(cluster.next()).isEqualTo("1: n3 > n4");
    }

    @Test
    void cleanlyStoppedNodeGetsAnHour() {
        var cluster = nodes(4).shard("n1", "n2", "n3");

        assertThat(cluster.stoppedCleanly(ofMinutes(59), "n3").next()).isEqualTo("none");
        assertThat(cluster.stoppedCleanly(ofHours(1), "n3").next()).isEqualTo("1: n3 > n4");
        assertThat(cluster.healAfter(ofHours(2)).next()).isEqualTo("none");
    }

    @Test
    void nothingIsHealedWhileMoreThanAThirdOfTheNodesWithReplicasAreAway() {
        var cluster = nodes(12)
                .shard("n1", "n2", "n3")
                .shard("n4", "n5", "n6")
                .shard("n1", "n4", "n7")
                .dead("n3", "n6");
        assertThat(cluster.next()).isNotEqualTo("none");

        cluster.silent(ofMinutes(1), "n7");

        assertThat(cluster.next()).isEqualTo("none");
        assertThat(cluster.obstacles())
                .contains(
                        "No replicas of shards 1 and 2 are rebuilt while more than a third of the nodes with replicas are away.");
    }

    @Test
    void lostZoneIsNotHealedIntoAZoneThatHasACopy() {
        var cluster = nodesInZones("abcabc").shardsOnFirstNodes(2, 6).dead("n3", "n6");

        assertThat(cluster.next()).isEqualTo("none");
        assertThat(cluster.obstacles())
                .contains(
                        "The dead node n3 cannot be replaced in shard 1 because no node in another zone can take a copy: n6 does not respond.");
    }

    @Test
    void deadNodeIsHealedWithinItsZone() {
        var cluster = nodesInZones("abcabc").shard("n1", "n2", "n3").dead("n3");

        assertThat(cluster.steps()).containsExactly("1: n3 > n6");
    }

    @Test
    void withFewerZonesThanCopiesAZoneGetsOnlyItsShare() {
        var cluster = nodesInZones("aaabb").shard("n1", "n2", "n4").dead("n4");

        assertThat(cluster.next()).isEqualTo("1: n4 > n5");
        assertThat(cluster.dead("n5").next()).isEqualTo("none");
    }

    @Test
    void nodeWithAFullDiskIsNotDead() {
        var cluster = nodes(4).shard("n1", "n2", "n3").freeBytes("n3", 0).silentToLeaders(ofHours(3), "n3");

        assertThat(cluster.next()).isEqualTo("none");
        assertThat(cluster.obstacles())
                .containsExactly("n3 is not up to date in shard 1, but is not replaced because it still responds.");
    }

    @Test
    void lostReplicaIsRebuiltInPlaceAtOnce() {
        var cluster = nodes(3).shard("n1", "n2", "n3").withLost("n3");

        assertThat(cluster.steps()).containsExactly("1: n3 > n3");
    }

    @Test
    void lostReplicaIsRebuiltInPlaceEvenIfItsZoneHasACopy() {
        var cluster =
                nodesInZones("abac").shard("n1", "n2", "n3").withLost("n3").freeBytes("n4", GB);

        assertThat(cluster.next()).isEqualTo("1: n3 > n3");
    }

    @Test
    void replicaOfARemovedNodeIsRebuiltElsewhere() {
        var cluster = nodes(3).shard("n1", "n2", "n9").withLost("n9");

        assertThat(cluster.steps()).containsExactly("1: n9 > n3");
    }

    @Test
    void nodeWithALostReplicaIsNotTheTargetOfAnotherReplica() {
        var cluster = nodes(5).copies(5)
                .shard("n1", "n2", "n3", "n4", "n5")
                .withLost("n4", "n5")
                .freeBytes("n4", 0);

        assertThat(cluster.steps()).containsExactly("1: n5 > n5");
    }

    @Test
    void lostReplicaIsDroppedIfTheShardHasEnoughOthers() {
        assertThat(nodes(5).shard("n1", "n2", "n3", "n4").withLost("n4").next()).isEqualTo("1: - n4");
        assertThat(nodes(2).shard("n1", "n2", "n9").withLost("n9").next()).isEqualTo("1: - n9");
    }

    @Test
    void returnedNodeIsFilledLikeANewOne() {
        var cluster = nodes(4).shardsOnFirstNodes(4, 3);

        assertThat(cluster.dead("n4").steps()).isEmpty();
        assertThat(cluster.silent(Duration.ZERO, "n4").steps()).hasSize(3).allMatch(step -> step.endsWith("> n4"));
    }

    @Test
    void shardWithTheFewestWorkingCopiesIsRepairedFirst() {
        var cluster = nodes(6).copies(5)
                .shard("n1", "n2", "n3", "n4", "n5")
                .shard("n1", "n2", "n3", "n4", "n5")
                .withLagging("n4")
                .dead("n5");

        assertThat(cluster.next()).isEqualTo("2: n5 > n6");
    }
}
