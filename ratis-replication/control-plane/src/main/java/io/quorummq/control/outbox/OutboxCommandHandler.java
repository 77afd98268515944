/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.outbox;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.OutboxContents;
import io.quorummq.control.protocol.OutboxDiscardResponse;
import io.quorummq.control.protocol.OutboxListing;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Executes the commands that list the outboxes of all shards, and list and discard the messages of one. */
public record OutboxCommandHandler(Shards shards, ReplicatedLayout layout, FeatureLevel level) {
    private static final String LIST_MESSAGES = "outbox-list";
    private static final String DISCARD_MESSAGES = "outbox-discard";
    private static final Duration DISCARD_RESPONSE_MAX = Duration.ofSeconds(20);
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
        shards.metadata().commands().onReplica(ClusterRequest.SHARD_OUTBOX, request -> relay(request, LIST_MESSAGES));
        shards.metadata()
                .commands()
                .onReplica(ClusterRequest.SHARD_DISCARD, request -> relay(request, DISCARD_MESSAGES));
        shards.forEachCurrentAndFuture(shard -> {
            shard.commands().onLeader(LIST_MESSAGES, OutboxCommandHandler::listMessages);
            shard.commands().onLeader(DISCARD_MESSAGES, OutboxCommandHandler::discardMessages);
        });
    }

    private CompletableFuture<byte[]> relay(ClusterRequest request, String command) throws PeerRejectedException {
        if (!level.allows(FeatureLevel.OUTBOX_CONTROL)) {
            throw new PeerRejectedException("this command requires support on every node of the cluster: upgrade all"
                    + " nodes to this version first; 'quorummq cluster status' lists the older nodes");
        }
        var number = Integer.parseInt(request.argument(ClusterRequest.SHARD));
        var count = layout.current().shardCount();
        if (number < 0 || number >= count) {
            throw new PeerRejectedException("there is no shard " + number + "; allowed: 0 to " + (count - 1));
        }
        // The request must not wait for a leader, and discard other messages when the operator has given up.
        if (shards.find(number)
                .filter(shard ->
                        shard.serving().isPresent() || shard.otherLeader().isPresent())
                .isEmpty()) {
            throw new PeerRejectedException("shard " + number + " has no leader");
        }
        var relayed = ClusterRequest.of(command)
                .with(ClusterRequest.NAME, request.argument(ClusterRequest.NAME))
                .with(ClusterRequest.COUNT, request.arguments().getOrDefault(ClusterRequest.COUNT, "0"));
        return shards.execute(number, relayed).orTimeout(DISCARD_RESPONSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static CompletableFuture<byte[]> listMessages(ClusterRequest request, LeaderContext leader) {
        var messages = leader.broker().outboxes().control().list(request.argument(ClusterRequest.NAME));
        return CompletableFuture.completedFuture(new OutboxContents(messages).bytes());
    }

    private static CompletableFuture<byte[]> discardMessages(ClusterRequest request, LeaderContext leader) {
        return leader.broker()
                .outboxes()
                .control()
                .discard(request.argument(ClusterRequest.NAME), Long.parseLong(request.argument(ClusterRequest.COUNT)))
                .thenApply(result -> new OutboxDiscardResponse(result).bytes());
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
