/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Pagination;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists the queues that use a given queue as their dead-letter queue, one page at a time. */
public final class ListDeadLetterSourceQueues implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var page = queues.deadLetterSources(params.queueName("deadLetterQueueName"), Pagination.query(params));
        return CompletableFuture.completedStage(Pagination.reply(
                page, "queueList", source -> ListQueue.members(source.referrerId(), source.referrer())));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toQueue(params, "deadLetterQueueName");
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }

    @Override
    public CmqError failure() {
        return CmqError.LIST_QUEUE_FAILED;
    }
}
