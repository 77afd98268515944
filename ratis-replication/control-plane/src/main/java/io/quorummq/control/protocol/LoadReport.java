/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.List;

/**
 * What a node tells the leader of shard 0 about its load. Percentages and rates cover the time since the previous report.
 *
 * @param busyPercent how much of its processors or its CPU quota the node has used
 * @param sparePercent how much more of them it could have used, given the other processes of its machine
 * @param shards the shards of which it is the leader
 */
public record LoadReport(
        long heapBytes, long busyPercent, long sparePercent, boolean isBackingUp, List<ShardLoad> shards) {

    /**
     * The load of one shard.
     *
     * @param queues the count that {@code queuesMax} limits
     * @param rate the messages that are enqueued or acknowledged per second
     * @param bytes the size of the stored messages
     */
    public record ShardLoad(int shard, long queues, long queuesMax, long connections, long rate, long bytes) {}

    public LoadReport {
        shards = List.copyOf(shards);
    }

    /** Returns the sum of the rates of the shards. */
    public long rate() {
        return shards.stream().mapToLong(ShardLoad::rate).sum();
    }
}
