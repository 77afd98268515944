/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class NodeMetricsTest {
    private final NodeMetrics metrics = new NodeMetrics("""
        # TYPE quorummq_raft_term gauge
        quorummq_raft_term{shard="1"} 4.0
        quorummq_raft_term{shard="10"} 7.0
        quorummq_raft_leader{shard="0"} 0.0
        quorummq_raft_leader{shard="1"} 1.0
        quorummq_raft_leader{shard="10"} 1.0
        quorummq_raft_lag_entries{node="n2",shard="1"} 3.0
        quorummq_raft_lag_entries{node="n2",shard="10"} 5000.0
        jvm_threads_live_threads 90.0
        """.lines().toList());

    @Test
    void shardsAreToldApart() {
        assertThat(metrics.term(1)).isEqualTo(4);
        assertThat(metrics.term(10)).isEqualTo(7);
        assertThat(metrics.isLeader(0)).isFalse();
        assertThat(metrics.isLeaderWithFollowersInSync(1)).isTrue();
        assertThat(metrics.isLeaderWithFollowersInSync(10)).isFalse();
    }

    @Test
    void samplesWithoutAShardBelongToEveryShard() {
        assertThat(metrics.ofShard(1).sum("jvm_threads_live_threads")).isEqualTo(90);
    }
}
