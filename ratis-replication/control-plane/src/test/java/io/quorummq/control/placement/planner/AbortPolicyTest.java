/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import static io.quorummq.control.placement.planner.ClusterStateBuilder.GB;
import static io.quorummq.control.placement.planner.ClusterStateBuilder.nodes;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests when the planner gives up a running move. */
class AbortPolicyTest {
    private final ClusterStateBuilder cluster = nodes(5).shard("n1", "n2", "n3");

    @Test
    void moveToARemovedNodeIsAborted() {
        assertThat(cluster.withMove("n3", "n9").next()).isEqualTo("1: abort");
    }

    @Test
    void moveToASilentNodeIsAbortedAfterThirtySeconds() {
        cluster.withMove("n3", "n4");

        assertThat(cluster.silent(ofSeconds(30), "n4").next()).isEqualTo("none");
        assertThat(cluster.silent(ofSeconds(31), "n4").next()).isEqualTo("1: abort");
    }

    @Test
    void moveToADrainingNodeIsAborted() {
        assertThat(cluster.withMove("n3", "n4").draining("n4").next()).isEqualTo("1: abort");
    }

    @Test
    void moveIsAbortedOnlyWhenItsTargetRunsOutOfDisk() {
        cluster.withMove("n3", "n4");

        assertThat(cluster.freeBytes("n4", GB / 2).next()).isEqualTo("none");
        assertThat(cluster.freeBytes("n4", 4096).next()).isEqualTo("1: abort");
    }

    @Test
    void copyThatNeverCatchesUpIsAborted() {
        assertThat(cluster.withMove("n3", "n4", ofMinutes(30)).next()).isEqualTo("none");
        assertThat(cluster.withMove("n3", "n4", ofMinutes(31)).next()).isEqualTo("1: abort");
    }

    @Test
    void largeCopyGetsTimeForItsSize() {
        cluster.withBytes(45 * GB);

        assertThat(cluster.withMove("n3", "n4", ofMinutes(60)).next()).isEqualTo("none");
        assertThat(cluster.unthrottled().next()).isEqualTo("none");
        assertThat(cluster.withMove("n3", "n4", ofMinutes(61)).next()).isEqualTo("1: abort");
    }

    @Test
    void removalIsAbortedWhenAnotherReplicaFails() {
        cluster.shard("n1", "n2", "n4", "n5").withRemoval("n5");
        assertThat(cluster.next()).isEqualTo("none");

        cluster.silent(ofSeconds(3), "n4");

        assertThat(cluster.next()).isEqualTo("2: abort");
    }

    @Test
    void replacementContinuesWhenAnotherReplicaFailsBecauseItKeepsTheLiveCopies() {
        assertThat(cluster.withMove("n3", "n4").dead("n2").next()).isEqualTo("none");
    }

    @Test
    void moveIsAbortedDuringMaintenance() {
        assertThat(cluster.withMove("n3", "n4").dead("n4").paused().next()).isEqualTo("1: abort");
    }

    @Test
    void moveOfAShardWithoutALeaderIsNotAborted() {
        assertThat(cluster.withMove("n3", "n4").withoutLeader().dead("n4").next())
                .isEqualTo("none");
    }
}
