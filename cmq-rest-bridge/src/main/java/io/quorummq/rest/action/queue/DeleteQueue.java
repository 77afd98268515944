/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Deletes a queue and all its messages. */
public final class DeleteQueue implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.onlyIf(params.precondition())
                .delete(params.queueName("queueName"))
                .thenApply(deleted -> Reply.done());
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toQueue(params);
    }

    @Override
    public CmqError failure() {
        return CmqError.DELETE_QUEUE_FAILED;
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
