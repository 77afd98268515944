/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.topic.FilterType;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Creates a topic whose subscriptions filter either by tags or by routing keys. */
public final class CreateTopic implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var number = params.integer("filterType").orElse(FilterType.TAGS.number());
        var filterType = FilterType.of(number)
                .orElseThrow(
                        () -> CmqError.OUT_OF_RANGE.because("filterType", number, "1 for tags, 2 for routing keys"));
        return queues.topics()
                .create(
                        params.topicName(),
                        params.integer("maxMsgSize"),
                        filterType,
                        params.flag("trace").orElse(0) == 1)
                .thenApply(topic -> Reply.of("topicId", topic.id()));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toTopic(params);
    }
}
