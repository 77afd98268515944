/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.rest.action.Reply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Starts, lists and cancels the moves of a queue's messages. */
final class MoveActions {
    private static final String SOURCE = "SourceArn";
    private static final String DESTINATION = "DestinationArn";
    private static final String RATE = "MaxNumberOfMessagesPerSecond";
    private static final String MOVED = "ApproximateNumberOfMessagesMoved";
    private static final String MOVE_ID = "moveId";
    private static final int RATE_MAX = 500;
    private static final int RATE_DEFAULT = 1000;
    private static final int LISTED_MAX = 10;

    private MoveActions() {}

    static Map<String, String> source(SqsInput input) {
        return SqsAction.queue(SqsNames.nameInArn(SOURCE, input.required(SOURCE)));
    }

    static Map<String, String> task(SqsInput input) {
        return Map.of(MOVE_ID, input.required("TaskHandle"));
    }

    static CompletionStage<Reply> start(SqsCall call) {
        var target = call.input()
                .text(DESTINATION)
                .filter(arn -> !arn.isEmpty())
                .map(arn -> SqsNames.nameInArn(DESTINATION, arn));
        int rate = call.input().within(RATE, 1, RATE_MAX).orElse(RATE_DEFAULT);
        var request = new MessageMove.Request(
                target.isPresent() ? MessageMove.Kind.MOVE : MessageMove.Kind.REDRIVE,
                call.queueName().value(),
                MessageSelection.ALL,
                target.orElse(""),
                Long.MAX_VALUE,
                rate);
        if (movesOf(call).anyMatch(move -> move.state() == MessageMove.State.RUNNING)) {
            throw SqsError.INVALID_PARAMETER_VALUE.explained(
                    "The queue " + call.queueName() + " already has a running task; wait for it, or cancel it");
        }
        return SqsCall.reply(Map.of(
                "TaskHandle", ofResource(() -> call.queues().move(request)).id()));
    }

    static CompletionStage<Reply> list(SqsCall call) {
        var waiting = ofResource(() -> call.queues().getToShow(call.queueName()))
                .counts()
                .active();
        var results = movesOf(call)
                .limit(call.input().within("MaxResults", 1, LISTED_MAX).orElse(1))
                .map(move -> members(move, waiting, call.names()))
                .toList();
        return SqsCall.reply(Map.of("Results", results));
    }

    static CompletionStage<Reply> cancel(SqsCall call) {
        return call.queues()
                .management()
                .cancel(call.params().required(MOVE_ID))
                .thenApply(move -> Reply.of(MOVED, move.moved()));
    }

    private static <T> T ofResource(Supplier<T> step) {
        try {
            return step.get();
        } catch (CmqException e) {
            throw e.error() == CmqError.QUEUE_NOT_FOUND
                    ? SqsError.RESOURCE_NOT_FOUND.explained(SqsError.messageOf(e.details()))
                    : e;
        }
    }

    /** Returns the moves from the request's queue, the newest first. */
    private static Stream<MessageMove> movesOf(SqsCall call) {
        return call.queues().management().moves().stream()
                .filter(move -> move.request().queue().equals(call.queueName().value())
                        && move.request().kind() != MessageMove.Kind.DISCARD);
    }

    private static Map<String, Object> members(MessageMove move, long waiting, SqsNames names) {
        var request = move.request();
        var isRunning = move.state() == MessageMove.State.RUNNING;
        var members = new LinkedHashMap<String, Object>();
        members.put(
                "Status",
                switch (move.state()) {
                    case DONE -> move.skipped() == 0 ? "COMPLETED" : "FAILED";
                    default -> move.state().name();
                });
        members.put(SOURCE, names.arn(request.queue()));
        members.put(MOVED, move.moved());
        members.put(
                "ApproximateNumberOfMessagesToMove",
                move.moved() + (move.state() == MessageMove.State.DONE ? move.skipped() : waiting));
        members.put("StartedTimestamp", move.started());
        if (isRunning) {
            members.put("TaskHandle", move.id());
        }
        if (!request.target().isEmpty()) {
            members.put(DESTINATION, names.arn(request.target()));
        }
        if (request.perSecond() <= RATE_MAX) {
            members.put(RATE, request.perSecond());
        }
        if (!move.problem().isEmpty()) {
            members.put("FailureReason", move.problem());
        }
        return members;
    }
}
