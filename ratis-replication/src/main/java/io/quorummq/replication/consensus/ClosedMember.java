/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.snapshot.RetainedLog;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * What a closed member can still do with the other members that it knew.
 *
 * @param indexMin the index that a snapshot must reach, which is the last that the member has applied
 */
record ClosedMember(ShardResources resources, List<NodeAddress> others, long indexMin) {
    static ClosedMember of(ShardResources resources, SnapshotTransferHandler last) {
        return new ClosedMember(resources, last.others(), last.appliedIndex());
    }

    /** Returns whether the open members that have room are no majority. Waits for their responses. A majority without room may
     * be unable to commit, because one of them can be waiting for a snapshot. */
    boolean isNeeded() {
        var node = resources.node();
        var responses = others.stream()
                .map(other -> RetainedLog.of(
                                node.peers(),
                                other,
                                resources.shard().name(),
                                node.self().id())
                        .handle((log, failure) -> failure == null && log.spareBytes() > 0))
                .toList();
        return 2 * responses.stream().filter(CompletableFuture::join).count() <= others.size() + 1;
    }

    CompletableFuture<Void> refresh() {
        return resources
                .installer()
                .map(installer -> installer.transferToFreeSpace(others, indexMin))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }
}
