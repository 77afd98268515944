/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import java.util.List;

/** The samples of one scrape of a node's metrics, each a line in the Prometheus text format. */
public record NodeMetrics(List<String> lines) {
    private static final int LAG_ENTRIES_MAX = 100;

    public NodeMetrics {
        lines = List.copyOf(lines);
    }

    /** Returns the sum of all samples that start with the given prefix. */
    public double sum(String prefix) {
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    /** Leaves out the samples of other shards. Samples without the label {@code shard} remain. */
    public NodeMetrics ofShard(int shard) {
        var label = "shard=\"" + shard + "\"";
        return new NodeMetrics(lines.stream()
                .filter(line -> line.contains(label) || !line.contains("shard=\""))
                .toList());
    }

    /** Returns how much of a broker limit, such as {@code queues-max}, is in use. */
    public double limitUsed(String limit) {
        return sum("quorummq_limit_used{limit=\"" + limit + "\"");
    }

    public long term(int shard) {
        return (long) ofShard(shard).sum("quorummq_raft_term{");
    }

    /** Returns whether the node is the Raft leader of the shard. Its broker may still be starting. */
    public boolean isLeader(int shard) {
        return ofShard(shard).sum("quorummq_raft_leader{") == 1;
    }

    /** Returns whether the node is the Raft leader of the shard and its followers have nearly caught up. */
    boolean isLeaderWithFollowersInSync(int shard) {
        return isLeader(shard) && ofShard(shard).sum("quorummq_raft_lag_entries{") <= LAG_ENTRIES_MAX;
    }
}
