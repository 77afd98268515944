/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.subscription;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.topic.CmqTopicService;
import io.quorummq.core.topic.Subscription;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.RevisionMember;
import io.quorummq.rest.action.Route;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Returns a subscription's target, its filter, the number of messages that it has not pushed yet, and why. */
public final class GetSubscriptionAttributes implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var topics = queues.topics();
        var topic = topics.get(params.topicName());
        var subscription = topics.subscription(topic.name(), params.subscriptionName());
        var members = new LinkedHashMap<String, Object>();
        members.put("topicName", topic.name().value());
        members.put("topicOwner", topic.owner());
        members.putAll(members(topics, subscription));
        members.putAll(RevisionMember.of(queues, subscription.revision()));
        return CompletableFuture.completedStage(Reply.of(members));
    }

    /** Returns the members that describe the subscription itself. */
    public static Map<String, Object> members(CmqTopicService topics, Subscription subscription) {
        var members = new LinkedHashMap<String, Object>();
        members.put("subscriptionName", subscription.name().value());
        members.put("subscriptionId", subscription.id());
        TargetParams.add(subscription.target(), members);
        OwnerMembers.add(topics, subscription, members);
        FilterParams.add(subscription.filter(), members);
        if (topics.isCounting(subscription.topic())) {
            members.put("counting", 1);
        }
        members.put("msgCount", topics.count(subscription));
        members.put("createTime", subscription.created().getEpochSecond());
        members.put("lastModifyTime", subscription.modified().getEpochSecond());
        topics.pushStatus(subscription).ifPresent(status -> DeliveryMembers.add(status, members));
        return members;
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toTopic(params);
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
