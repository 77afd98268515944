/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** The management API action that creates a topic unless it already exists. CMQ's naming rules do not apply. */
public final class DeclareTopic implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.management()
                .declareTopic(params.required("topicName"))
                .thenApply(isNew -> new ResponseBuilder().flag("created", isNew).reply());
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toTopic(params);
    }
}
