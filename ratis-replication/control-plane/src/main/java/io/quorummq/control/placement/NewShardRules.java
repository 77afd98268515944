/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.shard.Shard;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerRejectedException;
import java.util.List;
import java.util.concurrent.CompletionException;

/** The conditions under which a cluster may get another shard, whether it is added empty or by a split. */
public final class NewShardRules {
    private NewShardRules() {}

    /** Rejects a new shard if a running split or the number of shards rules it out. */
    public static void requireAllowed(Layout layout) throws PeerRejectedException {
        layout.requireNoRunningSplit();
        if (layout.shardCount() >= ReplicationSettings.SHARDS_MAX) {
            throw new PeerRejectedException("the cluster has " + layout.shardCount() + " shards; allowed: at most "
                    + ReplicationSettings.SHARDS_MAX);
        }
    }

    /**
     * Fails a layout update if the cluster has changed since the new shard was planned.
     *
     * @param planned the layout from which the shard was planned
     * @param current the layout that is being updated
     */
    public static void requireUnchanged(Layout planned, Layout current, Shard metadata, List<Member> founders) {
        if (current.shardCount() != planned.shardCount()
                || !current.lastSplit().equals(planned.lastSplit())
                || metadata.raft().membership().changing()
                || !metadata.members().containsAll(founders)) {
            throw new CompletionException(new PeerRejectedException(
                    "another change of the cluster's shards or nodes is in progress: try again when it has finished"));
        }
    }
}
