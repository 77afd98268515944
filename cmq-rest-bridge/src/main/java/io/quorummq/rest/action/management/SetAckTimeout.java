/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** The management API action that sets the acknowledgement timeout of a durable queue of any kind. */
public final class SetAckTimeout implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var queue = params.required("queueName");
        var parameter = QueueAttribute.ACK_TIMEOUT.parameter();
        var seconds = params.required(parameter).equalsIgnoreCase("none") ? 0 : params.requiredLong(parameter);
        return queues.onlyIf(params.precondition())
                .setAckTimeout(queue, seconds)
                .thenApply(set -> Reply.done());
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toAnyQueue(params);
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
