/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import static io.quorummq.control.placement.planner.ClusterStateBuilder.GB;
import static io.quorummq.control.placement.planner.ClusterStateBuilder.nodes;
import static io.quorummq.control.placement.planner.ClusterStateBuilder.nodesInZones;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the limits on the targets of moves and on the number of concurrent copies. */
class CopyLimitsTest {
    @Test
    void targetStaysWithinTheDiskLimit() {
        var cluster = nodes(4).shard("n1", "n2", "n3").withBytes(10 * GB).dead("n3");

        assertThat(cluster.freeBytes("n4", 30 * GB).next()).isEqualTo("1: n3 > n4");
        assertThat(cluster.freeBytes("n4", 29 * GB).next()).isEqualTo("none");
        assertThat(cluster.obstacles()).anyMatch(text -> text.endsWith("the disk of n4 would be more than 80% full."));
    }

    @Test
    void arrivingCopiesCountTowardsTheDiskLimit() {
        var cluster = nodes(4).shard("n1", "n2", "n3")
                .withBytes(10 * GB)
                .withMove("n3", "n4")
                .shard("n1", "n2", "n3")
                .withBytes(10 * GB)
                .dead("n3")
                .freeBytes("n4", 35 * GB);

        assertThat(cluster.steps()).isEmpty();
        assertThat(cluster.freeBytes("n4", 40 * GB).steps()).containsExactly("2: n3 > n4");
    }

    @Test
    void targetOnlyNeedsRoomForTheCopyIfThereIsNoChoice() {
        var cluster = nodes(3).shard("n1", "n2", "n3").withLost("n3");

        assertThat(cluster.freeBytes("n3", 2 * GB).next()).isEqualTo("1: n3 > n3");
        assertThat(cluster.freeBytes("n3", GB).next()).isEqualTo("none");
    }

    @Test
    void targetGetsNoMoreReplicasThanItsHeapAllows() {
        var cluster = nodes(4).shardsOnFirstNodes(8, 3).replicasMax("n4", 2);

        assertThat(cluster.steps()).hasSize(2);
        assertThat(cluster.obstacles())
                .singleElement()
                .asString()
                .endsWith("are not balanced onto n4 because n4 has too little heap for another replica.");
    }

    @Test
    void targetOfAnAbortedMoveIsAvoided() {
        var cluster = nodes(5).shard("n1", "n2", "n3").draining("n3");

        assertThat(cluster.withFailedTarget("n4").next()).isEqualTo("1: n3 > n5");
        assertThat(cluster.withFailedTarget("n5").next()).isEqualTo("none");
        assertThat(cluster.obstacles()).singleElement().asString().contains("a move to n4 was aborted recently");
    }

    @Test
    void nodeReceivesOneCopyAtATime() {
        var cluster = nodesInZones("abcabcc")
                .shard("n1", "n2", "n3")
                .withMove("n3", "n7")
                .shard("n4", "n5", "n6")
                .draining("n3", "n6");

        assertThat(cluster.next()).isEqualTo("none");
        assertThat(cluster.steps()).containsExactly("2: n6 > n7");
    }

    @Test
    void shardsThatShareAPossibleSourceAreCopiedInTurn() {
        var cluster = nodes(8).shard("n1", "n2", "n3")
                .withMove("n3", "n7")
                .shard("n1", "n4", "n3")
                .dead("n3");

        assertThat(cluster.next()).isEqualTo("none");
    }

    @Test
    void shardsThatShareOnlyTheDeadNodeAreHealedConcurrently() {
        var cluster = nodes(7).shard("n1", "n2", "n3")
                .withMove("n3", "n6")
                .shard("n4", "n5", "n3")
                .dead("n3");

        assertThat(cluster.next()).isEqualTo("2: n3 > n7");
    }

    @Test
    void waitingRepairIsNotOvertakenByADrain() {
        var cluster = nodes(12)
                .shard("n1", "n2", "n3")
                .withMove("n3", "n10")
                .shard("n1", "n4", "n3")
                .shard("n5", "n6", "n7")
                .dead("n3")
                .draining("n7");

        assertThat(cluster.next()).isEqualTo("none");
    }

    @Test
    void moveOfAShardThatLostItsMajorityDoesNotBlockOthers() {
        var cluster = nodes(5).shard("n1", "n2", "n3")
                .withMove("n3", "n5")
                .withLost("n2", "n3")
                .withoutLeader()
                .shard("n1", "n4");

        assertThat(cluster.next()).startsWith("2: + ");
    }

    @Test
    void moveKeepsItsSlotsDuringAnElection() {
        var cluster = nodes(5).shard("n1", "n2", "n3")
                .withMove("n3", "n5")
                .withoutLeader()
                .shard("n1", "n4");

        assertThat(cluster.next()).isEqualTo("none");
    }

    @Test
    void shardHasOneMoveAtATime() {
        assertThat(nodes(5).shard("n1", "n2", "n3", "n4", "n5")
                        .withRemoval("n5")
                        .next())
                .isEqualTo("none");
    }

    @Test
    void splittingShardIsNotMoved() {
        var cluster = nodes(4).shard("n1", "n2", "n3").withLost("n3").withSplit();

        assertThat(cluster.next()).isEqualTo("none");
        assertThat(cluster.obstacles())
                .containsExactly("No replicas of shard 1 are moved until the running split has finished.");
    }
}
