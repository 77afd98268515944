/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.subscription;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.topic.CmqTopicService;
import io.quorummq.core.topic.Subscription;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Pagination;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists, with pagination, the subscriptions of a topic whose names contain the search word. */
public final class ListSubscriptionByTopic implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var topics = queues.topics();
        var page = topics.subscriptions(params.topicName(), Pagination.query(params));
        return CompletableFuture.completedStage(
                Pagination.reply(page, "subscriptionList", subscription -> members(topics, subscription)));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toTopic(params);
    }

    private static Map<String, Object> members(CmqTopicService topics, Subscription subscription) {
        var members = new LinkedHashMap<String, Object>();
        members.put("subscriptionId", subscription.id());
        members.put("subscriptionName", subscription.name().value());
        members.put("protocol", TargetParams.protocol(subscription.target()));
        OwnerMembers.add(topics, subscription, members);
        return members;
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
