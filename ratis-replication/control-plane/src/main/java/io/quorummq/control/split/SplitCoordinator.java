/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.placement.tenant.TenantPlacement;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.Json;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.control.shard.ShardCommands;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the layout follow what the shards of a split have committed. Shard 0's leader may have no replica of them, so the
 * nodes that do report to it. Nothing is decided here, so they may rely on their replicas even if those are behind.
 */
final class SplitCoordinator {
    private static final Logger LOG = LoggerFactory.getLogger(SplitCoordinator.class);
    private static final String DECIDED = "split-decided";
    private static final String FINISHED = "split-finished";
    private static final String SPLIT = "split";
    private static final String HASH = "hash";
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(3);

    private final Shards shards;
    private final ReplicatedLayout layout;
    private CompletableFuture<byte[]> report = CompletableFuture.completedFuture(new byte[0]);

    SplitCoordinator(Shards shards, ReplicatedLayout layout) {
        this.shards = shards;
        this.layout = layout;
    }

    /** Registers the commands on shard 0. */
    void register(ShardCommands commands) {
        commands.onLeader(DECIDED, (request, serving) -> {
            var split = ShardSplit.parse(request.argument(SPLIT));
            var hash = request.argument(HASH);
            return respond(layout.update(serving.files(), before -> following(before, split, hash)));
        });
        commands.onLeader(FINISHED, (request, serving) -> {
            var split = ShardSplit.parse(request.argument(SPLIT));
            // If the source is a data shard, shard 0's record of the tenant still names it.
            return respond(TenantPlacement.reconcile(shards, split.tenant())
                    .thenCompose(reconciled -> layout.update(
                            serving.files(),
                            before -> before.lastSplit().equals(Optional.of(split))
                                    ? before.withSplit(split.at(SplitStep.FINISHED))
                                    : before)));
        });
    }

    private static CompletableFuture<byte[]> respond(CompletableFuture<Layout> update) {
        return update.handle((updated, failure) -> {
            if (failure != null) {
                throw new CompletionException(
                        new PeerRejectedException(FutureFailure.cause(failure).toString()));
            }
            return Json.bytes(Map.of());
        });
    }

    /** Reports to shard 0's leader if this node's replicas show that the split has moved on. Does not block. */
    void advance(ShardSplit split) {
        var source = recordOf(shards, split.source(), split);
        if (source.isEmpty() || !report.isDone()) {
            return;
        }
        if (split.step() == SplitStep.COPYING && source.get().step() != SplitStep.PREPARED) {
            send(ClusterRequest.of(DECIDED)
                    .with(SPLIT, source.get().split().text())
                    .with(HASH, source.get().hash()));
        } else if (isFinished(source) && isFinished(recordOf(shards, split.target(), split))) {
            send(ClusterRequest.of(FINISHED).with(SPLIT, split.text()));
        }
    }

    private void send(ClusterRequest request) {
        report = shards.execute(0, request).orTimeout(RESPONSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
        BackgroundTasks.whenDone(report, (response, failure) -> {
            if (failure != null) {
                LOG.debug("{} failed and will be retried", request, failure);
            }
        });
    }

    /**
     * Returns the layout after the source shard's decision, or the same layout if it already reflects it.
     *
     * @param hash identifies the files of the new shard, unless the split was cancelled
     */
    static Layout following(Layout before, ShardSplit decided, String hash) {
        if (before.lastSplit()
                .filter(last -> last.number() == decided.number() && last.step() == SplitStep.COPYING)
                .isEmpty()) {
            return before;
        }
        return decided.step() == SplitStep.CANCELLED ? before.withSplit(decided) : before.withSplitDone(hash);
    }

    /** Returns how far the split has come, which a replica of the source shard knows before the layout does. */
    static SplitStep stepOf(Shards shards, ShardSplit split) {
        if (split.step() != SplitStep.COPYING) {
            return split.step();
        }
        return recordOf(shards, split.source(), split)
                .map(record -> record.hash().isEmpty() ? SplitStep.PREPARED : SplitStep.DONE)
                .orElse(SplitStep.COPYING);
    }

    private static Optional<SplitRecord> recordOf(Shards shards, int shard, ShardSplit split) {
        return shards.find(shard).flatMap(found -> SplitRecord.committed(found, split));
    }

    private static boolean isFinished(Optional<SplitRecord> record) {
        return record.filter(found -> found.step() == SplitStep.FINISHED).isPresent();
    }
}
