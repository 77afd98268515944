/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Removes the dead-letter policy from the source queue named in the request. */
public final class UnbindDeadLetterQueue implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.getExact(params.queueName("queueName"))
                .unbindDeadLetterQueue()
                .thenApply(queue -> Reply.of("queueId", queue.queue().id()));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toQueue(params);
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
