/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.v3;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Updates the queue attributes given in the request, and merges a partial dead-letter policy into the current one. */
record ModifyCmqQueueAttribute(V3ApiVersion version) implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.getExact(params.queueName("queueName"))
                .setFrom(current -> QueueParams.changes(version, params, current))
                .thenApply(changed -> Reply.done());
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toQueue(params);
    }

    @Override
    public CmqError failure() {
        return CmqError.SET_ATTRIBUTES_FAILED;
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
