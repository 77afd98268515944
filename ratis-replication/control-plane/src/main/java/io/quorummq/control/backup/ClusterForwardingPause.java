/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.backup;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.shard.CommandContext;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.backup.BackupSource;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pauses forwarding on all shards that have a part of a spread tenant, while a backup chooses its last entries. */
final class ClusterForwardingPause implements BackupSource.ForwardingHold {
    /** Responds with the token of the pause. */
    static final CommandType<Empty, Long> BEGIN = CommandType.writing(
            "forwarding-pause", Target.SHARD_LEADER, Empty.class, Long.class, Duration.ofSeconds(10));

    /** Responds whether the pause has lasted until now. */
    static final CommandType<ResumeRequest, Boolean> END = CommandType.writing(
            "forwarding-resume", Target.SHARD_LEADER, ResumeRequest.class, Boolean.class, Duration.ofSeconds(10));

    private static final Logger LOG = LoggerFactory.getLogger(ClusterForwardingPause.class);

    private final Shards shards;
    private final Map<Integer, CompletableFuture<Optional<Long>>> tokens = new TreeMap<>();

    record ResumeRequest(long token) {}

    private ClusterForwardingPause(Shards shards) {
        this.shards = shards;
    }

    /** Commits an entry first, because a deposed leader must not confirm a pause that its successor does not know. */
    static CompletableFuture<Boolean> end(ResumeRequest request, CommandContext context) {
        var hasHeld = context.broker().outboxes().pause().end(request.token());
        return context.shard()
                .raft()
                .verify()
                .thenApply(position ->
                        hasHeld && position.term() == context.files().term());
    }

    /** Returns once every shard has paused or failed to. The latter is reported by {@link #release}. */
    static ClusterForwardingPause begin(Shards shards, Layout layout, Set<Integer> skipped) {
        var pause = new ClusterForwardingPause(shards);
        for (var tenant : layout.ranges().keySet()) {
            for (var shard : layout.shardsOf(tenant)) {
                if (!skipped.contains(shard)) {
                    pause.tokens.computeIfAbsent(shard, first -> pause.call(shard, Call.of(BEGIN)));
                }
            }
        }
        pause.tokens.values().forEach(CompletableFuture::join);
        return pause;
    }

    @Override
    public boolean release() {
        var outcomes = tokens.entrySet().stream()
                .map(paused -> paused.getValue()
                        .join()
                        .map(token -> call(paused.getKey(), Call.of(END, new ResumeRequest(token))))
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())))
                .toList();
        return Futures.allOf(outcomes).join().stream().allMatch(hasHeld -> hasHeld.orElse(false));
    }

    /** Completes with an empty result if the shard's leader does not respond. */
    private <R> CompletableFuture<Optional<R>> call(int shard, Call<R> call) {
        return shards.execute(shard, call).thenApply(Optional::of).exceptionally(failure -> {
            LOG.debug("{} failed on shard {}", call.request(), shard, failure);
            return Optional.empty();
        });
    }
}
