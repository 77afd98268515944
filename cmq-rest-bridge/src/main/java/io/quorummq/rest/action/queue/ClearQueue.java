/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Deletes every message of a queue, regardless of its state. */
public final class ClearQueue implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.getExact(params.queueName("queueName")).clear().thenApply(cleared -> Reply.done());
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
