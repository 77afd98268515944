/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.thread.Futures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Carries the check-backs for half messages to a reply queue on another shard. */
public final class RemoteCheckBacks {
    private final RemoteContext context;
    private final ProxyLinks links;

    /**
     * The check-backs for one producer.
     *
     * @param keys the producer's IDs of its half messages in the queue
     */
    public record Batch(String replyTo, String account, String queue, List<String> keys) {}

    /** The part of the engine that puts check-backs into their reply queue. */
    public interface Receiver extends EnginePart {
        /** Returns false, and sends nothing, unless this shard has the reply queue and that reaches the producer. */
        boolean receive(Batch batch) throws Exception;
    }

    RemoteCheckBacks(RemoteContext context, ProxyLinks links) {
        this.context = context;
        this.links = links;
    }

    /** Returns the other shards that may have a reply queue. */
    public List<Integer> shardsOf(String replyTo) {
        var owners = context.owners();
        if (!owners.hasRanges() || !context.isEnabled()) {
            return List.of();
        }
        return (TenantResolver.isGeneratedName(replyTo)
                        ? owners.sharingShards().stream()
                        : Stream.of(owners.shardOf(replyTo)))
                .filter(shard -> shard != context.shard())
                .toList();
    }

    /** Completes with whether a shard has sent the check-backs to the producer. It never fails. */
    public CompletableFuture<Boolean> send(Batch batch) {
        var arguments = Stream.concat(Stream.of(batch.replyTo(), batch.account(), batch.queue()), batch.keys().stream())
                .toList();
        return Futures.allOf(shardsOf(batch.replyTo()).stream()
                        .map(shard -> links.with(
                                        shard, owner -> owner.query(Frame.Operation.SEND_CHECK_BACKS, arguments))
                                .exceptionally(unavailable -> List.of()))
                        .toList())
                .thenApply(answers -> answers.stream().anyMatch(sent -> !sent.isEmpty()));
    }

    static List<String> answer(RemoteContext context, List<String> arguments) throws Exception {
        var batch =
                new Batch(arguments.get(0), arguments.get(1), arguments.get(2), arguments.subList(3, arguments.size()));
        return context.engine().part(Receiver.class).receive(batch) ? List.of(batch.replyTo()) : List.of();
    }
}
