/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.leadership.ReplicaLag;
import java.util.List;

/**
 * A snapshot of the replication metrics of one shard (Raft group) on this node. Counters increase monotonically from
 * the start of the process and are not reset when the member is closed and reopened. Times are in nanoseconds, or -1 if
 * there is no value.
 *
 * @param role leader, follower, candidate or listener; closed while this node does not participate
 * @param entryBytesMax the size of the largest applied entry
 * @param commitNanos the total time from submitting entries to Raft until they were committed and applied on this
 *     node; measured on the leader
 * @param fsyncNanosMean the mean duration of the recent log fsyncs; the neighboring components give their count,
 *     99th percentile and maximum
 * @param lags the lag of the followers as the leader knows it; empty on other nodes
 * @param checkpointAgeNanos the time since the last checkpoint became durable, for the currently open member
 */
public record ReplicationMetricsSnapshot(
        String shard,
        String role,
        long term,
        long leaderChanges,
        long entriesApplied,
        long bytesApplied,
        long entryBytesMax,
        long commits,
        long commitNanos,
        long commitNanosMax,
        long fsyncs,
        long fsyncNanosMean,
        long fsyncNanosP99,
        long fsyncNanosMax,
        List<ReplicaLag> lags,
        long checkpoints,
        long checkpointAgeNanos,
        long checkpointNanosLast,
        long logBytes) {
    public ReplicationMetricsSnapshot {
        lags = List.copyOf(lags);
    }
}
