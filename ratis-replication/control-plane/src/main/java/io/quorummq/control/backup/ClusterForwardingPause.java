/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.backup;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.shard.LeaderBrokerLifecycle;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.backup.BackupSource;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pauses forwarding on all shards that have a part of a spread tenant, while a backup chooses its last entries. */
public final class ClusterForwardingPause implements BackupSource.ForwardingHold {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterForwardingPause.class);

    private static final String BEGIN = "forwarding-pause";
    private static final String END = "forwarding-resume";
    private static final String TOKEN = "token";
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(10);

    private final Shards shards;
    private final Map<Integer, CompletableFuture<String>> tokens = new TreeMap<>();

    private ClusterForwardingPause(Shards shards) {
        this.shards = shards;
    }

    /** Registers the commands on every shard. Must be called before the node starts. */
    public static void register(Shards shards) {
        shards.forEachCurrentAndFuture(shard -> {
            shard.commands()
                    .onLeader(
                            BEGIN,
                            (request, leader) -> CompletableFuture.completedFuture(
                                    text(leader.broker().outboxes().pause().begin())));
            shard.commands().onLeader(END, (request, leader) -> end(shard, leader, request));
        });
    }

    /** Commits an entry first, because a deposed leader must not confirm a pause that its successor does not know. */
    private static CompletableFuture<byte[]> end(
            Shard shard, LeaderBrokerLifecycle.LeaderContext leader, ClusterRequest request) {
        var hasHeld = leader.broker().outboxes().pause().end(Long.parseLong(request.argument(TOKEN)));
        return shard.raft()
                .verify()
                .thenApply(position ->
                        text(hasHeld && position.term() == leader.leadership().term()));
    }

    private static byte[] text(Object value) {
        return value.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Returns once every shard has paused or failed to. The latter is reported by {@link #release}. */
    public static ClusterForwardingPause begin(Shards shards, Layout layout) {
        var pause = new ClusterForwardingPause(shards);
        for (var tenant : layout.ranges().keySet()) {
            for (var shard : layout.shardsOf(tenant)) {
                pause.tokens.computeIfAbsent(shard, first -> pause.call(shard, ClusterRequest.of(BEGIN)));
            }
        }
        pause.tokens.values().forEach(CompletableFuture::join);
        return pause;
    }

    @Override
    public boolean release() {
        var outcomes = tokens.entrySet().stream()
                .map(token -> token.getValue().join().isEmpty()
                        ? token.getValue()
                        : call(
                                token.getKey(),
                                ClusterRequest.of(END)
                                        .with(TOKEN, token.getValue().join())))
                .toList();
        return Futures.allOf(outcomes).join().stream().allMatch(Boolean::parseBoolean);
    }

    /** Completes with an empty string if the shard's leader does not respond. */
    private CompletableFuture<String> call(int shard, ClusterRequest request) {
        return shards.execute(shard, request)
                .orTimeout(RESPONSE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(response -> new String(response, StandardCharsets.UTF_8))
                .exceptionally(failure -> {
                    LOG.debug("{} failed on shard {}", request, shard, failure);
                    return "";
                });
    }
}
