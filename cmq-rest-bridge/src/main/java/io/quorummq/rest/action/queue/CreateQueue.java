/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Creates a queue with the given attributes, and the defaults of CMQ's API for the others. */
public final class CreateQueue implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.create(params.queueName("queueName"), AttributeParams.changes(params, QueueAttributes.UNSET))
                .thenApply(created -> Reply.of("queueId", created.queue().id()));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toNewQueue(params);
    }
}
