/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.outbox;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.OutboxContents;
import io.quorummq.control.protocol.OutboxDiscardResponse;
import io.quorummq.control.protocol.OutboxListing;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandContext;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Executes the commands that list the outboxes of all shards, and list and discard the messages of one. */
public record OutboxCommandHandler(Shards shards, ReplicatedLayout layout) implements NodeService {

    public static final CommandType<Empty, OutboxListing> OF_ONE_SHARD = CommandType.reading(
            "outboxes", Target.SHARD_LEADER, Empty.class, OutboxListing.class, Duration.ofSeconds(5));

    private static final CommandType<ListRequest, OutboxContents> LIST_MESSAGES = CommandType.reading(
            "outbox-list", Target.SHARD_LEADER, ListRequest.class, OutboxContents.class, Duration.ofSeconds(20));

    private static final CommandType<CountRequest, OutboxDiscardResponse> DISCARD_MESSAGES = CommandType.writing(
            "outbox-discard",
            Target.SHARD_LEADER,
            CountRequest.class,
            OutboxDiscardResponse.class,
            Duration.ofSeconds(20));

    record ListRequest(String name) {}

    record CountRequest(String name, long count) {}

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(AdminCommands.SHARD_OUTBOXES, (request, context) -> listAll()),
                CommandHandler.of(
                        AdminCommands.SHARD_OUTBOX,
                        (request, context) ->
                                relay(request.shard(), Call.of(LIST_MESSAGES, new ListRequest(request.name())))),
                CommandHandler.of(
                        AdminCommands.SHARD_DISCARD,
                        (request, context) -> relay(
                                request.shard(),
                                Call.of(DISCARD_MESSAGES, new CountRequest(request.name(), request.count())))),
                CommandHandler.immediate(
                        OF_ONE_SHARD,
                        (request, context) ->
                                list(context.shard().number(), context.broker().broker())),
                CommandHandler.immediate(LIST_MESSAGES, OutboxCommandHandler::listMessages),
                CommandHandler.of(DISCARD_MESSAGES, OutboxCommandHandler::discardMessages));
    }

    private <R> CompletableFuture<R> relay(int number, Call<R> call) throws PeerRejectedException {
        return new LeaderRelay(shards, layout).send(number, call);
    }

    private static OutboxContents listMessages(ListRequest request, CommandContext context) {
        return OutboxContents.of(context.broker().outboxes().control().list(request.name()));
    }

    private static CompletableFuture<OutboxDiscardResponse> discardMessages(
            CountRequest request, CommandContext context) {
        return context.broker()
                .outboxes()
                .control()
                .discard(request.name(), request.count())
                .thenApply(result -> new OutboxDiscardResponse(result.discarded(), result.isComplete()));
    }

    private CompletableFuture<OutboxListing> listAll() {
        var parts = layout.current().ranges().keySet().stream()
                .flatMap(tenant -> layout.current().shardsOf(tenant).stream())
                .distinct()
                .sorted()
                .map(shard -> shards.execute(shard, Call.of(OF_ONE_SHARD))
                        .exceptionally(failure -> new OutboxListing(List.of(), 0, List.of(shard))))
                .toList();
        return Futures.allOf(parts).thenApply(OutboxListing::merge);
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
