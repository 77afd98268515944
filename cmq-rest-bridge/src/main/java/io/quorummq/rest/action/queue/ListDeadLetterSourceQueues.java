/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.Queues;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Pages;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists the queues that use a given queue as their dead-letter queue, one page at a time. */
public final class ListDeadLetterSourceQueues implements Action {
    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        var page = queues.deadLetterSources(params.queueName("deadLetterQueueName"), Pages.query(params));
        return CompletableFuture.completedStage(Pages.reply(page, "queueList", ListQueue::members));
    }

    @Override
    public boolean onlyReads() {
        return true;
    }

    @Override
    public CmqError failure() {
        return CmqError.LIST_QUEUE_FAILED;
    }
}
