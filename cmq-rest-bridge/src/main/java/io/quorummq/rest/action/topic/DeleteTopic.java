/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.topic;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Deletes a topic, provided that it has no subscriptions. */
public final class DeleteTopic implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var conditional = queues.onlyIf(params.precondition());
        // REST and the commands keep this action's name, because a leader of release 0.5.0 lacks RemoveTopic.
        var deletion = queues.isNativeRequest() && !queues.limits().strictNames()
                ? conditional.removeTopic(params.topicText())
                : conditional.topics().delete(params.topicName());
        return deletion.thenApply(deleted -> Reply.done());
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toTopic(params);
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
