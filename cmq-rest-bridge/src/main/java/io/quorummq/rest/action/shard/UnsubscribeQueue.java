/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.shard;

import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Deletes this shard's subscriptions of a queue that another shard is deleting. That shard has checked the permission. */
public final class UnsubscribeQueue implements Action {
    public static Map<String, String> parameters(QueueName name) {
        return Map.of("queueName", name.value());
    }

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.references()
                .deleteLocalSubscriptionsOf(params.queueName("queueName").withTenant(queues.tenant()))
                .thenApply(deleted -> Reply.done());
    }

    @Override
    public Route route(RequestParams params) {
        return Route.home();
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
