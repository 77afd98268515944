/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.split;

import io.quorummq.cluster.SplitStep;
import io.quorummq.node.layout.Layout;
import io.quorummq.node.layout.ReplicatedLayout;
import io.quorummq.node.layout.ShardSplit;
import io.quorummq.node.shard.Shards;
import io.quorummq.node.tenant.TenantPlacement;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * Makes the layout follow what the shards of a split have committed. It runs on shard 0's leader and decides nothing
 * itself, so it may rely on this node's replicas even if they are behind.
 */
record SplitCoordinator(Shards shards, ReplicatedLayout layout) {
    /** Updates the layout if this node is the leader of shard 0 and the split has moved on. */
    void advance(ShardSplit split) throws ExecutionException, InterruptedException {
        var leader = shards.metadata().serving();
        var source = recordOf(split.source(), split);
        if (leader.isEmpty() || source.isEmpty()) {
            return;
        }
        var files = leader.get().files();
        if (split.step() == SplitStep.COPYING && source.get().step() != SplitStep.PREPARED) {
            layout.update(files, before -> following(before, source.get())).get();
        } else if (isFinished(source) && isFinished(recordOf(split.target(), split))) {
            // If the source is a data shard, shard 0's record of the tenant still names it.
            TenantPlacement.reconcile(shards, split.tenant()).get();
            layout.update(
                            files,
                            before -> before.lastSplit().equals(Optional.of(split))
                                    ? before.withSplit(split.at(SplitStep.FINISHED))
                                    : before)
                    .get();
        }
    }

    /** Returns the layout after the source shard's decision, or the same layout if it already reflects it. */
    static Layout following(Layout before, SplitRecord decision) {
        var split = decision.split();
        if (before.lastSplit()
                .filter(last -> last.number() == split.number() && last.step() == SplitStep.COPYING)
                .isEmpty()) {
            return before;
        }
        return split.step() == SplitStep.CANCELLED ? before.withSplit(split) : before.withSplitDone(decision.hash());
    }

    /** Returns how far the split has come, which the source shard knows before the layout does. */
    SplitStep stepOf(ShardSplit split) {
        if (split.step() != SplitStep.COPYING) {
            return split.step();
        }
        return recordOf(split.source(), split)
                .map(record -> record.hash().isEmpty() ? SplitStep.PREPARED : SplitStep.DONE)
                .orElse(SplitStep.COPYING);
    }

    private Optional<SplitRecord> recordOf(int shard, ShardSplit split) {
        return shards.find(shard).flatMap(found -> SplitRecord.committed(found, split));
    }

    private static boolean isFinished(Optional<SplitRecord> record) {
        return record.filter(found -> found.step() == SplitStep.FINISHED).isPresent();
    }
}
