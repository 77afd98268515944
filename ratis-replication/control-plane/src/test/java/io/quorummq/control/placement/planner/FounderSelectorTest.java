/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import static io.quorummq.control.placement.planner.ClusterState.EVERY_NODE;
import static io.quorummq.control.placement.planner.ClusterStateBuilder.GB;
import static io.quorummq.control.placement.planner.ClusterStateBuilder.nodes;
import static io.quorummq.control.placement.planner.ClusterStateBuilder.nodesInZones;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the choice of the first members of a new shard. */
class FounderSelectorTest {
    @Test
    void nodesWithFewReplicasArePreferred() {
        assertThat(nodes(6).shard("n1", "n2", "n4").founders(0)).containsExactly("n3", "n5", "n6");
    }

    @Test
    void distinctZonesComeBeforeFewReplicas() {
        assertThat(nodesInZones("abcaa").shard("n1", "n2", "n3").founders(0)).containsExactly("n4", "n2", "n3");
    }

    @Test
    void silentDrainingAndFullNodesAreAvoided() {
        var cluster = nodes(7).silent(ofSeconds(5), "n1")
                .draining("n2")
                .freeBytes("n3", 25 * GB)
                .replicasMax("n4", 0);

        assertThat(cluster.founders(10 * GB)).containsExactly("n5", "n6", "n7");
    }

    @Test
    void arrivingCopiesCountTowardsTheLimits() {
        var cluster = nodes(4).shard("n1", "n2", "n3")
                .withBytes(10 * GB)
                .withMove("n3", "n4")
                .freeBytes("n4", 35 * GB);

        assertThat(cluster.founders(10 * GB)).containsExactly("n3", "n1", "n2");
    }

    @Test
    void silentNodeIsUsedIfThereIsNoOther() {
        assertThat(nodes(3).dead("n1").founders(0)).containsExactly("n2", "n3", "n1");
    }

    @Test
    void smallClusterUsesTheNodesThatAreNotDraining() {
        assertThat(nodes(3).draining("n2").founders(0)).containsExactly("n1", "n3");
    }

    @Test
    void onlyCandidatesAreChosen() {
        assertThat(Planner.nodesForNewShard(nodes(6).build(), 0, Set.of("n2", "n6", "n9")))
                .containsExactly("n2", "n6");
    }

    @Test
    void everyNodeModeUsesAllNodes() {
        assertThat(nodes(5).copies(EVERY_NODE).dead("n1").draining("n2").founders(0))
                .hasSize(5);
    }
}
