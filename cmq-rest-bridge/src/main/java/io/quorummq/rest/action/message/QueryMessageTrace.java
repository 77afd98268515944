/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.trace.TraceCursor;
import io.quorummq.core.trace.TraceEvent;
import io.quorummq.core.trace.TracePage;
import io.quorummq.core.trace.TraceQuery;
import io.quorummq.core.trace.TraceStage;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Returns the trace of one message of a queue or topic, or of all its messages within a time range. CMQ has no such
 * action.
 */
public final class QueryMessageTrace implements Action {
    private static final int EVENTS_DEFAULT = 100;
    private static final int EVENTS_MAX = 1000;

    /** The highest accepted timestamp, which catches times given in milliseconds instead of seconds. */
    private static final long SECONDS_MAX = 99_999_999_999L;

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var isOfTopic = params.text("topicName").isPresent();
        if (isOfTopic && params.text("queueName").isPresent()) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "topicName", params.topicName(), "either this parameter or queueName, but not both");
        }
        var query = query(params);
        var found = isOfTopic
                ? queues.trace(params.topicName(), query)
                : queues.trace(params.queueName("queueName"), query);
        return found.thenApply(page -> Reply.of(members(page)));
    }

    @Override
    public Route route(RequestParams params) {
        return params.text("topicName").isPresent() ? Route.toTopic(params) : Route.toQueue(params);
    }

    private static TraceQuery query(RequestParams params) {
        var start = params.within("startTime", 0, SECONDS_MAX).orElse(0);
        var end = params.within("endTime", start, SECONDS_MAX).orElse(SECONDS_MAX);
        var limit = params.within("limit", 1, EVENTS_MAX).orElse(EVENTS_DEFAULT);
        var cursor = params.text("cursor")
                .map(text -> TraceCursor.parse(text)
                        .orElseThrow(() ->
                                CmqError.WRONG_TYPE.because("cursor", text, "the nextCursor of a previous response")))
                .orElse(TraceCursor.FIRST);
        return new TraceQuery(params.text("msgId").orElse(""), start * 1000, end * 1000 + 999, (int) limit, cursor);
    }

    private static Map<String, Object> members(TracePage page) {
        var members = new LinkedHashMap<String, Object>();
        members.put(
                "eventList",
                page.events().stream().map(QueryMessageTrace::members).toList());
        members.put("droppedEvents", page.dropped());
        members.put("nextCursor", page.next().map(TraceCursor::toString).orElse(""));
        return members;
    }

    private static Map<String, Object> members(TraceEvent event) {
        var members = new LinkedHashMap<String, Object>();
        members.put("timeMillis", event.time());
        members.put("stage", event.stage().displayName());
        members.put(
                "msgId",
                event.stage() == TraceStage.REWOUND
                        ? ""
                        : Long.toString(event.message().id()));
        members.put("sentId", event.message().sentId());
        members.put("subscriptionName", event.subscription());
        members.put("client", event.client());
        members.put("detail", event.detail());
        return members;
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
