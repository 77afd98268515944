/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import io.quorummq.rest.action.management.CancelMove;
import io.quorummq.rest.action.message.MessageParams;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * An action of SQS. The node that receives a request reads only the parameters that route it, and the leader executes it.
 *
 * @param routing reads those parameters
 */
record SqsAction(
        String operation,
        Kind kind,
        Function<SqsInput, Map<String, String>> routing,
        Function<RequestParams, Route> route,
        Function<SqsCall, CompletionStage<Reply>> execution)
        implements Action {
    static final String NOT_UPGRADED = "The SQS API is available when every node has been upgraded";

    /** How the request is limited, repeated and audited. */
    enum Kind {
        READ,
        CREATE,
        CHANGE,
        SEND,
        RECEIVE,
        SETTLE
    }

    static final List<SqsAction> ALL = List.of(
            new SqsAction("CreateQueue", Kind.CREATE, QueueActions::newQueue, Route::toNewQueue, QueueActions::create),
            new SqsAction(
                    "GetQueueUrl",
                    Kind.READ,
                    input -> queue(SqsNames.existing(input.required("QueueName"))),
                    Route::toQueue,
                    QueueActions::url),
            new SqsAction(
                    "ListQueues",
                    Kind.READ,
                    _ -> Map.of(),
                    params -> new Route.Merged(
                            (shards, queues, caller) -> QueueLists.merge(SqsCall.of(queues, params, caller), shards)),
                    QueueLists::queues),
            onQueue("ListDeadLetterSourceQueues", Kind.READ, QueueLists::deadLetterSources),
            onQueue("GetQueueAttributes", Kind.READ, QueueActions::attributes),
            onQueue("SetQueueAttributes", Kind.CHANGE, QueueActions::set),
            onQueue("DeleteQueue", Kind.CHANGE, QueueActions::delete),
            onQueue("PurgeQueue", Kind.CHANGE, QueueActions::purge),
            onQueue("ListQueueTags", Kind.READ, QueueActions::tags),
            onQueue("TagQueue", Kind.CHANGE, QueueActions::tag),
            onQueue("UntagQueue", Kind.CHANGE, QueueActions::untag),
            onQueue("SendMessage", Kind.SEND, SendActions::single),
            onQueue("SendMessageBatch", Kind.SEND, SendActions::batch),
            new SqsAction(
                    "ReceiveMessage", Kind.RECEIVE, ReceiveAction::routing, Route::toQueue, ReceiveAction::receive),
            onQueue("DeleteMessage", Kind.SETTLE, LeaseActions::delete),
            onQueue("DeleteMessageBatch", Kind.SETTLE, LeaseActions::deleteBatch),
            onQueue("ChangeMessageVisibility", Kind.SETTLE, LeaseActions::change),
            onQueue("ChangeMessageVisibilityBatch", Kind.SETTLE, LeaseActions::changeBatch),
            new SqsAction(
                    "StartMessageMoveTask", Kind.CHANGE, MoveActions::source, Route::toAnyQueue, MoveActions::start),
            new SqsAction("ListMessageMoveTasks", Kind.READ, MoveActions::source, Route::toAnyQueue, MoveActions::list),
            new SqsAction(
                    "CancelMessageMoveTask",
                    Kind.CHANGE,
                    MoveActions::task,
                    new CancelMove()::route,
                    MoveActions::cancel));

    private static SqsAction onQueue(String operation, Kind kind, Function<SqsCall, CompletionStage<Reply>> execution) {
        return new SqsAction(
                operation,
                kind,
                input -> queue(SqsNames.nameInUrl(input.required("QueueUrl"))),
                Route::toQueue,
                execution);
    }

    static Map<String, String> queue(String name) {
        return Map.of(SqsCall.QUEUE, name);
    }

    @Override
    public String name() {
        return "Sqs" + operation;
    }

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        if (!queues.level().allows(FeatureLevel.SQS)) {
            throw CmqError.INTERNAL_ERROR.explained(NOT_UPGRADED).withKind(ErrorKind.UNAVAILABLE);
        }
        return execution.apply(SqsCall.of(queues, params, caller));
    }

    @Override
    public Route route(RequestParams params) {
        return route.apply(params);
    }

    @Override
    public Optional<Duration> pollingTime(RequestParams params) {
        return kind == Kind.RECEIVE ? Optional.of(MessageParams.pollingTime(params)) : Optional.empty();
    }

    @Override
    public TrafficClass traffic() {
        return switch (kind) {
            case SEND -> TrafficClass.SEND;
            case RECEIVE -> TrafficClass.RECEIVE;
            case SETTLE -> TrafficClass.SETTLE;
            case READ, CREATE, CHANGE -> TrafficClass.OTHER;
        };
    }

    @Override
    public boolean isReadOnly() {
        return kind == Kind.READ;
    }

    @Override
    public boolean isAudited() {
        return kind == Kind.CHANGE;
    }
}
