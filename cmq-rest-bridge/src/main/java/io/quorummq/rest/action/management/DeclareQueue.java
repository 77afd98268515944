/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.QueueDefinition;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/**
 * The management API action that creates a queue or a durable subscription unless it already exists. CMQ's naming rules
 * do not apply.
 */
public final class DeclareQueue implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var name = params.required("queueName");
        var isQueue = params.oneOf("kind", "queue", "subscription").equals("queue");
        var queue = new QueueDefinition(
                name,
                isQueue ? params.text("address").orElse(name) : params.required("address"),
                isQueue ? QueueDefinition.Kind.QUEUE : QueueDefinition.Kind.SUBSCRIPTION,
                params.text("filter").orElse(""),
                params.text("lastValueKey").orElse(""),
                params.flag("nonDestructive").orElse(0) == 1,
                params.flag("exclusive").orElse(0) == 1,
                (int) params.within("maxConsumers", -1, Integer.MAX_VALUE).orElse(-1));
        return queues.management()
                .declare(queue)
                .thenApply(isNew -> new ResponseBuilder().flag("created", isNew).reply());
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toOwner(params.text("address").or(() -> params.text("queueName")));
    }
}
