/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.v3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import io.quorummq.rest.action.message.QueryMessageTrace;
import io.quorummq.rest.json.JsonValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Returns the trace of a message. Each event from {@code QueryMessageTrace} becomes a stage whose data is the event's
 * fields as a JSON string.
 */
final class DescribeMqMsgTrace implements Action {
    private static final int EVENTS_MAX = 1000;

    @Override
    public String name() {
        return V3ApiVersion.TDMQ.qualify(Action.super.name());
    }

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        params.oneOf("protocol", "cmq");
        var kind =
                params.text("queueName").isEmpty() && params.text("topicName").isPresent() ? "topicName" : "queueName";
        var name = params.required(kind);
        return search(
                        queues,
                        caller,
                        Map.of(kind, name, "msgId", params.required("msgId"), "limit", Integer.toString(EVENTS_MAX)),
                        new ArrayList<>())
                .thenApply(stages -> Reply.of(Map.of("Result", stages, "ShowTopicName", name)));
    }

    @Override
    public Route route(RequestParams params) {
        return params.text("queueName").isPresent() ? Route.toQueue(params) : Route.toTopic(params);
    }

    /**
     * Collects the events from successive result pages, because API 3.0 has no cursor with which the caller could do
     * so.
     */
    private static CompletionStage<List<Object>> search(
            CmqQueueService queues, Caller caller, Map<String, String> query, List<Object> found) {
        return new QueryMessageTrace()
                .perform(queues, new RequestParams(query), caller)
                .thenCompose(reply -> {
                    for (var event : JsonValues.objects(reply.members(), "eventList")) {
                        found.add(Map.of(
                                "Stage",
                                String.valueOf(event.get("stage")),
                                "Data",
                                new String(JsonValues.bytes(event), UTF_8)));
                    }
                    var cursor = String.valueOf(reply.members().get("nextCursor"));
                    if (cursor.isEmpty() || found.size() >= EVENTS_MAX) {
                        return CompletableFuture.completedStage(found);
                    }
                    var next = new HashMap<>(query);
                    next.put("cursor", cursor);
                    return search(queues, caller, next, found);
                });
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
