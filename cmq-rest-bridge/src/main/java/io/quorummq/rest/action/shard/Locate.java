/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.shard;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tells a shard that searches for a queue of any kind, a move or a connection whether this shard has it. */
public final class Locate implements Action {
    private static final String FOUND = "found";

    public static Map<String, String> parameters(Route.Holder wanted) {
        return switch (wanted) {
            case Route.ConnectionHolder connection -> Map.of("connectionId", connection.id());
            case Route.NamedQueue queue -> Map.of("qualifiedQueue", queue.name());
            case Route.MoveHolder move -> Map.of("moveId", move.id());
            default -> Map.of("queueName", wanted.firstStop().orElseThrow());
        };
    }

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var management = queues.management();
        var found = params.text("moveId")
                .filter(management::hasMove)
                .or(() -> params.text("connectionId").filter(management::hasConnection))
                .or(() -> params.text("qualifiedQueue").filter(queues::isQualified))
                .or(() -> params.text("queueName").flatMap(management::destinationOf));
        return CompletableFuture.completedStage(
                found.map(text -> Reply.of(FOUND, text)).orElse(Reply.done()));
    }

    /** Returns the destination of the queue or the name or ID of the other object, if the replying shard has it. */
    public static Optional<String> result(Map<String, Object> members) {
        return Optional.ofNullable(members.get(FOUND)).map(String::valueOf);
    }

    @Override
    public Route route(RequestParams params) {
        return Route.home();
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
