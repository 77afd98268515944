/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.outbox.OutboxCommandHandler;
import io.quorummq.control.placement.tenant.TenantPlacement;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.shard.CommandContext;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the layout follow what the shards of a split have committed. Shard 0's leader may have no replica of them, so the
 * nodes that do report to it. Nothing is decided here, so they may rely on their replicas even if those are behind.
 */
final class SplitCoordinator {
    private static final Logger LOG = LoggerFactory.getLogger(SplitCoordinator.class);

    static final CommandType<DecidedRequest, Empty> DECIDED = CommandType.writing(
            "split-decided", Target.METADATA_LEADER, DecidedRequest.class, Empty.class, Duration.ofSeconds(3));

    static final CommandType<FinishedRequest, Empty> FINISHED = CommandType.writing(
            "split-finished", Target.METADATA_LEADER, FinishedRequest.class, Empty.class, Duration.ofSeconds(3));

    private final Shards shards;
    private final ReplicatedLayout layout;
    private CompletableFuture<Empty> report = CompletableFuture.completedFuture(Empty.INSTANCE);

    record DecidedRequest(String split, String hash) {}

    record FinishedRequest(String split) {}

    SplitCoordinator(Shards shards, ReplicatedLayout layout) {
        this.shards = shards;
        this.layout = layout;
    }

    /** Records on shard 0's leader what the source shard has decided. */
    CompletableFuture<Empty> recordDecision(DecidedRequest request, CommandContext context) {
        var split = ShardSplit.parse(request.split());
        return respond(layout.update(context.files(), before -> following(before, split, request.hash())));
    }

    /** Records on shard 0's leader that both sides have deleted the other's data. */
    CompletableFuture<Empty> recordEnd(FinishedRequest request, CommandContext context) {
        var split = ShardSplit.parse(request.split());
        // If the source is a data shard, shard 0's record of the tenant still names it.
        return respond(TenantPlacement.reconcile(shards, split.tenant())
                .thenCompose(reconciled -> layout.update(
                        context.files(),
                        before -> before.lastSplit().equals(Optional.of(split))
                                ? before.withSplit(split.at(SplitStep.FINISHED))
                                : before)));
    }

    private static CompletableFuture<Empty> respond(CompletableFuture<Layout> update) {
        return update.handle((updated, failure) -> {
            if (failure != null) {
                throw new CompletionException(new PeerRejectedException(FutureFailure.text(failure)));
            }
            return Empty.INSTANCE;
        });
    }

    /** Reports to shard 0's leader if this node's replicas show that the split has moved on. Does not block. */
    void advance(ShardSplit split) {
        var source = recordOf(shards, split.source(), split);
        if (source.isEmpty() || !report.isDone()) {
            return;
        }
        if (split.step() == SplitStep.COPYING && source.get().step() != SplitStep.PREPARED) {
            var decided =
                    new DecidedRequest(source.get().split().text(), source.get().hash());
            track(split, shards.execute(0, Call.of(DECIDED, decided)));
        } else if (isFinished(source) && isFinished(recordOf(shards, split.target(), split))) {
            var finished = Call.of(FINISHED, new FinishedRequest(split.text()));
            track(
                    split,
                    CompletableFuture.allOf(serving(split.source()), serving(split.target()))
                            .thenCompose(both -> shards.execute(0, finished)));
        }
    }

    /** Fails unless the shard's leader runs its engine. The command changes nothing. */
    private CompletableFuture<?> serving(int shard) {
        return shards.execute(shard, Call.of(OutboxCommandHandler.OF_ONE_SHARD));
    }

    private void track(ShardSplit split, CompletableFuture<Empty> sent) {
        report = sent;
        BackgroundTasks.whenDone(report, (response, failure) -> {
            if (failure != null) {
                LOG.debug("The report about split {} failed and will be retried", split.number(), failure);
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
