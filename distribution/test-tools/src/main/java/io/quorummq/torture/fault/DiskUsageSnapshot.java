/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.LocalNode;
import io.quorummq.probe.DirectorySize;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * A snapshot of each node's disk usage, with which the fault-injection test checks that disk
 * space is reclaimed.
 */
record DiskUsageSnapshot(Map<LocalNode, Long> bytes) {
    private static final long SLACK_BYTES = 200L << 20;
    private static final Duration GIVEN_BACK_MAX = Duration.ofMinutes(3);

    DiskUsageSnapshot {
        bytes = Map.copyOf(bytes);
    }

    /** Measures the current disk usage. If the other shards can move between nodes, only the targeted one counts. */
    static DiskUsageSnapshot of(FaultContext context) throws IOException {
        var bytes = new HashMap<LocalNode, Long>();
        var isPartial = context.cluster().placement().isPartial();
        for (var node : context.cluster().nodes()) {
            bytes.put(node, DirectorySize.of(isPartial ? node.replicaDirectory(context.shard()) : node.data()));
        }
        return new DiskUsageSnapshot(bytes);
    }

    /** Waits until no node uses much more disk space than in this snapshot, and fails on timeout. */
    void awaitReclaimed(FaultContext context) throws Exception {
        FaultWaits.until(
                context,
                GIVEN_BACK_MAX,
                "the disk space has not been reclaimed",
                () -> isMetBy(of(context), context.cluster().shardCount()));
    }

    private boolean isMetBy(DiskUsageSnapshot now, int shards) {
        return now.bytes().entrySet().stream()
                .allMatch(node -> node.getValue() < bytes.getOrDefault(node.getKey(), 0L) + shards * SLACK_BYTES);
    }
}
