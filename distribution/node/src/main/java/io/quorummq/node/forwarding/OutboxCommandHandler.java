/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.forwarding;

import io.quorummq.cluster.ClusterRequest;
import io.quorummq.cluster.OutboxListing;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.thread.Futures;
import io.quorummq.node.layout.ReplicatedLayout;
import io.quorummq.node.shard.Shards;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Lists the outboxes of all shards for {@code quorummq shard outboxes}. */
public record OutboxCommandHandler(Shards shards, ReplicatedLayout layout) {
    private static final String OF_ONE_SHARD = "outboxes";
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(5);

    /** Registers the commands. Must be called before the node starts. */
    public void register() {
        shards.metadata().commands().onReplica(ClusterRequest.SHARD_OUTBOXES, request -> listAll());
        shards.forEachCurrentAndFuture(shard -> shard.commands()
                .onLeader(
                        OF_ONE_SHARD,
                        (request, leader) -> CompletableFuture.completedFuture(
                                list(shard.number(), leader.broker().broker()).bytes())));
    }

    private CompletableFuture<byte[]> listAll() {
        var parts = layout.current().ranges().keySet().stream()
                .flatMap(tenant -> layout.current().shardsOf(tenant).stream())
                .distinct()
                .sorted()
                .map(shard -> shards.execute(shard, ClusterRequest.of(OF_ONE_SHARD))
                        .orTimeout(RESPONSE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                        .thenApply(OutboxListing::parse)
                        .exceptionally(failure -> new OutboxListing(List.of(), 0, List.of(shard))))
                .toList();
        return Futures.allOf(parts).thenApply(all -> OutboxListing.merge(all).bytes());
    }

    private static OutboxListing list(int shard, Broker broker) {
        var entries = broker.outboxes().stream()
                .map(outbox -> new OutboxListing.Entry(
                        shard,
                        outbox.tenant().value(),
                        outbox.address(),
                        outbox.shard(),
                        outbox.messages(),
                        outbox.oldestAge().toMillis(),
                        outbox.lastError().orElse(null)))
                .toList();
        return new OutboxListing(entries, 0, List.of());
    }
}
