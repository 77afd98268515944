/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.subscription;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.NativeRequests;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Subscribes a queue or an HTTP endpoint to a topic. */
public final class Subscribe implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var name = params.subscriptionName();
        var target = TargetParams.target(params, true);
        var filter =
                FilterParams.filter(params, NativeRequests.labelLimits(params)).orElse(SubscriptionFilter.ALL);
        return queues.topics()
                .subscribe(params.topicName(), name, target, filter, params.text("owner"))
                .thenApply(subscription -> Reply.of("subscriptionId", subscription.id()));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toTopic(params);
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
