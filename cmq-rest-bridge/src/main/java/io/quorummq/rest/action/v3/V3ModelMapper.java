/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.v3;

import io.quorummq.core.Page;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.TopicName;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.queue.GetQueueAttributes;
import io.quorummq.rest.action.subscription.GetSubscriptionAttributes;
import io.quorummq.rest.action.topic.GetTopicAttributes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalInt;

/** Maps queues, topics and subscriptions to the response models of Tencent Cloud API 3.0. */
record V3ModelMapper(V3ApiVersion version, CmqQueueService queues, Caller caller) {
    private static final int RUNNING = 1;

    /** Returns the fields listed in the space-separated {@code names}, with their keys capitalized as in API 3.0. */
    static Map<String, Object> pick(Map<String, Object> members, String names) {
        var picked = new LinkedHashMap<String, Object>();
        for (var name : names.split(" ", -1)) {
            var value = members.get(name);
            if (value != null) {
                picked.put(Character.toUpperCase(name.charAt(0)) + name.substring(1), value);
            }
        }
        return picked;
    }

    Map<String, Object> queue(String name) {
        var queue = queues.getToShow(new QueueName(name));
        var attributes = queue.queue().attributes();
        var model = addTenantFields(
                read(
                        new GetQueueAttributes(),
                        Map.of("queueName", name),
                        "queueId queueName qps Bps maxMsgHeapNum pollingWaitSeconds msgRetentionSeconds visibilityTimeout maxMsgSize"
                                + " rewindSeconds activeMsgNum inactiveMsgNum delayMsgNum rewindMsgNum minMsgTime createUin tags"));
        model.put("MaxDelaySeconds", queues.limits().delay().toSeconds());
        model.put("Trace", attributes.trace());
        model.put("Transaction", QueueAttribute.TRANSACTION.of(attributes) == 1);
        model.put(
                "TransactionPolicy",
                Map.of(
                        "FirstQueryInterval",
                        QueueAttribute.FIRST_QUERY_INTERVAL.of(attributes),
                        "MaxQueryCount",
                        QueueAttribute.MAX_QUERY_COUNT.of(attributes)));
        model.put(
                "DeadLetterSource",
                queues
                        .deadLetterSources(
                                queue.queue().name(), Page.Query.of("", OptionalInt.empty(), OptionalInt.empty()))
                        .items()
                        .stream()
                        .map(V3ModelMapper::source)
                        .toList());
        attributes.deadLetterPolicy().ifPresent(policy -> model.put("DeadLetterPolicy", policy(policy)));
        return model;
    }

    private Map<String, Object> policy(DeadLetterPolicy policy) {
        var model = new LinkedHashMap<String, Object>();
        model.put("DeadLetterQueue", queues.idOf(policy.target()));
        model.put("DeadLetterQueueName", policy.target().value());
        if (policy instanceof DeadLetterPolicy.ByReceiveCount count) {
            model.put("Policy", 0);
            model.put("MaxReceiveCount", count.maxReceiveCount());
        } else if (policy instanceof DeadLetterPolicy.ByAge age) {
            model.put("Policy", 1);
            model.put("MaxTimeToLive", age.maxTimeToLive().toSeconds());
        }
        return model;
    }

    static Map<String, Object> source(QueueRecord queue) {
        return Map.of("QueueId", queue.id(), "QueueName", queue.name().value());
    }

    Map<String, Object> topic(String name) {
        var topic = queues.topics().get(new TopicName(name));
        var model = addTenantFields(read(
                new GetTopicAttributes(),
                Map.of("topicName", name),
                "topicId topicName msgRetentionSeconds maxMsgSize qps filterType msgCount createUin tags"));
        model.put("Trace", topic.trace());
        model.put("SubscriptionCount", queues.topics().subscriptions(topic).size());
        return model;
    }

    Map<String, Object> subscription(Subscription subscription) {
        var model = read(
                new GetSubscriptionAttributes(),
                Map.of(
                        "topicName",
                        subscription.topic().value(),
                        "subscriptionName",
                        subscription.name().value()),
                "topicName subscriptionName subscriptionId msgCount bindingKey endpoint filterTags protocol"
                        + " notifyStrategy notifyContentFormat");
        // This field is a numeric account ID, which credentials do not have.
        model.put("TopicOwner", 0);
        return model;
    }

    private Map<String, Object> addTenantFields(Map<String, Object> model) {
        model.put("TenantId", queues.tenant().value());
        model.put("NamespaceName", queues.tenant().value());
        model.put("Status", RUNNING);
        return model;
    }

    /**
     * Runs an API 2.0 action and returns the named fields of its reply, plus the timestamps.
     *
     * @param action an action that completes immediately, from memory
     */
    private Map<String, Object> read(Action action, Map<String, String> parameters, String names) {
        var members = action.perform(queues, new RequestParams(parameters), caller)
                .toCompletableFuture()
                .join()
                .members();
        var model = pick(members, names);
        pick(members, "createTime lastModifyTime")
                .forEach((name, seconds) -> model.put(name, version.time(((Number) seconds).longValue())));
        return model;
    }
}
