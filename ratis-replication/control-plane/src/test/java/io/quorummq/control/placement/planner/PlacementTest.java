/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import static io.quorummq.control.placement.planner.ClusterState.EVERY_NODE;
import static io.quorummq.control.placement.planner.ClusterStateBuilder.nodes;
import static io.quorummq.control.placement.planner.ClusterStateBuilder.nodesInZones;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests how the planner reacts to new nodes, drains, zones and changes of the number of copies. */
class PlacementTest {
    @Test
    void seventhNodeReceivesASeventhOfTheReplicas() {
        var cluster = nodes(7).shardsOnFirstNodes(14, 6);

        assertThat(cluster.steps()).hasSize(6).allMatch(step -> step.endsWith("> n7"));
        assertThat(cluster.settledCounts().values()).containsOnly(6);
    }

    @Test
    void addedNodesReceiveOnlyTheirShareForAnySize() {
        for (var before = 3; before < 15; before++) {
            for (var shards = 1; shards <= 15; shards++) {
                var cluster = nodes(before + 1).shardsOnFirstNodes(shards, before);
                var target = "> n" + (before + 1);

                assertThat(cluster.steps())
                        .as("%d shards on %d nodes", shards, before)
                        .hasSize(3 * shards / (before + 1))
                        .allMatch(step -> step.endsWith(target));
            }
        }
    }

    @Test
    void doublingTheNodesMovesHalfOfTheReplicas() {
        assertThat(nodes(6).shardsOnFirstNodes(12, 3).steps()).hasSize(18);
    }

    @Test
    void newNodeSharesOnlyWithItsZoneIfEachZoneHasACopy() {
        var cluster = nodesInZones("abcabca").shardsOnFirstNodes(14, 6);

        assertThat(cluster.steps()).hasSize(4).allMatch(step -> step.matches("\\d+: n[14] > n7"));
        assertThat(cluster.obstacles()).isEmpty();
    }

    @Test
    void followerMovesRatherThanTheLeader() {
        var cluster = nodes(4).shard("n1", "n2", "n3").shard("n2", "n1", "n3");

        assertThat(cluster.next()).isEqualTo("1: n2 > n4");
    }

    @Test
    void differenceOfOneIsNotBalanced() {
        assertThat(nodes(4).shardsOnFirstNodes(3, 4).next()).isEqualTo("none");
    }

    @Test
    void nothingIsBalancedWhileANodeIsBrieflyAway() {
        var cluster = nodes(5).shardsOnFirstNodes(4, 3);

        assertThat(cluster.silent(ofMinutes(1), "n5").next()).isEqualTo("none");
        assertThat(cluster.dead("n5").next()).endsWith("> n4");
    }

    @Test
    void shardWithALaggingReplicaIsNotMovedVoluntarily() {
        var unbalanced = nodes(4).shard("n1", "n2", "n3").withLagging("n3").shard("n1", "n2", "n3");
        var unevenZones = nodesInZones("aabc").shard("n1", "n2", "n3").withLagging("n3");

        assertThat(unbalanced.next()).startsWith("2: ");
        assertThat(unevenZones.next()).isEqualTo("none");
    }

    @Test
    void drainedNodeGivesUpAllItsReplicas() {
        var cluster = nodes(5).shardsOnFirstNodes(10, 5).draining("n5");

        assertThat(cluster.steps()).hasSize(6).allMatch(step -> step.contains(": n5 > "));
        assertThat(cluster.settledCounts()).doesNotContainKey("n5");
        assertThat(cluster.obstacles()).isEmpty();
    }

    @Test
    void drainNeverReducesTheCopies() {
        var cluster = nodes(3).shardsOnFirstNodes(2, 3).draining("n3");

        assertThat(cluster.next()).isEqualTo("none");
        assertThat(cluster.obstacles())
                .singleElement()
                .asString()
                .startsWith("n3 cannot be drained of shards 1 and 2 because too few working copies would remain");
    }

    @Test
    void drainOfAWholeZoneUsesTheRemainingZones() {
        var cluster = nodesInZones("abca").shard("n1", "n2", "n3").draining("n3");

        assertThat(cluster.steps()).containsExactly("1: n3 > n4");
    }

    @Test
    void moreCopiesAreAddedInUnusedZones() {
        var cluster = nodesInZones("aabbc").shard("n1");

        assertThat(cluster.steps()).containsExactly("1: + n3", "1: + n5");
    }

    @Test
    void surplusCopiesAreRemovedWorstFirst() {
        var cluster = nodesInZones("abcdea")
                .shard("n1", "n2", "n3", "n4", "n5", "n6")
                .withLagging("n2")
                .dead("n4");

        assertThat(cluster.steps()).containsExactly("1: - n4", "1: - n2", "1: - n6");
    }

    @Test
    void reducingTheCopiesNeedsNoCopying() {
        var cluster = nodes(5);
        for (var i = 0; i < 10; i++) {
            cluster.shard("n1", "n2", "n3", "n4", "n5");
        }

        assertThat(cluster.steps()).hasSize(20).allMatch(step -> step.contains(": - "));
        assertThat(cluster.settledCounts().values()).containsOnly(6);
    }

    @Test
    void zonesAssignedLaterAreRespected() {
        var cluster = nodesInZones("aaabc").shard("n1", "n2", "n3");

        assertThat(cluster.steps()).containsExactly("1: n2 > n4", "1: n3 > n5");
    }

    @Test
    void fewerZonesThanCopiesAreUsedEvenly() {
        var cluster = nodesInZones("aaabbbc").copies(4).shard("n1", "n2", "n4", "n5");

        assertThat(cluster.steps()).containsExactly("1: n2 > n7");
    }

    @Test
    void inEveryNodeModeANewNodeGetsEveryShard() {
        var cluster = nodesInZones("abca").copies(EVERY_NODE).shardsOnFirstNodes(2, 3);

        assertThat(cluster.steps()).containsExactly("1: + n4", "2: + n4");
    }

    @Test
    void inEveryNodeModeDrainedReplicasAreDroppedDownToThree() {
        var cluster =
                nodes(5).copies(EVERY_NODE).shard("n1", "n2", "n3", "n4", "n5").draining("n3", "n4", "n5");

        assertThat(cluster.steps()).hasSize(2).allMatch(step -> step.contains(": - "));
        assertThat(cluster.obstacles()).singleElement().asString().contains("cannot be drained");
    }

    @Test
    void inEveryNodeModeADrainKeepsThreeWorkingCopies() {
        var cluster = nodes(4).copies(EVERY_NODE)
                .shard("n1", "n2", "n3", "n4")
                .draining("n4")
                .silent(ofMinutes(1), "n3");

        assertThat(cluster.next()).isEqualTo("none");
    }

    /** A leader that has just been elected has not missed any follower yet. */
    @Test
    void drainDoesNotRelyOnANodeThatThePlannerMisses() {
        var cluster = nodes(4).copies(EVERY_NODE)
                .shard("n1", "n2", "n3", "n4")
                .draining("n4")
                .silentToPlanner(ofMinutes(1), "n3");

        assertThat(cluster.next()).isEqualTo("none");
    }

    @Test
    void surplusReplicaIsTheOneThatThePlannerMisses() {
        var cluster = nodes(4).shard("n1", "n2", "n3", "n4").silentToPlanner(ofMinutes(1), "n3");

        assertThat(cluster.steps()).containsExactly("1: - n3");
    }

    @Test
    void surplusReplicaStaysWhileThePlannerMissesTwoNodesThatTheLeaderDoesNot() {
        var cluster = nodes(4).shard("n1", "n2", "n3", "n4")
                .silentToPlanner(ofMinutes(1), "n3")
                .silentToPlanner(ofMinutes(1), "n4");

        assertThat(cluster.next()).isEqualTo("none");
    }

    @Test
    void stepsFollowTheOrderOfUrgency() {
        var cluster = nodesInZones("abcdefghh")
                .shard("n1", "n8", "n9")
                .shard("n1", "n2", "n3", "n4")
                .shard("n2", "n3", "n7")
                .shard("n4", "n5")
                .shard("n4", "n5", "n6")
                .shard("n1", "n2", "n3")
                .withLost("n3")
                .draining("n7")
                .dead("n6");

        assertThat(cluster.plan().steps()).extracting(Step::shard).startsWith(6, 5, 4, 3, 2, 1);
    }
}
