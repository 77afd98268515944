/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.v3;

import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.remote.QueueReference;
import io.quorummq.core.remote.RemoteQueues;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.TopicName;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.queue.DeadLetterParams;
import io.quorummq.rest.action.queue.GetQueueAttributes;
import io.quorummq.rest.action.subscription.GetSubscriptionAttributes;
import io.quorummq.rest.action.topic.GetTopicAttributes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Maps queues, topics and subscriptions to the response models of Tencent Cloud API 3.0. */
record V3ModelMapper(V3ApiVersion version, CmqQueueService queues, Caller caller) {
    private static final int RUNNING = 1;
    private static final int SOURCES_MAX = 20;
    private static final String SOURCES = "DeadLetterSource";
    private static final String POLICY = "DeadLetterPolicy";
    private static final String TARGET_ID = "DeadLetterQueue";
    private static final String TARGET_NAME = "DeadLetterQueueName";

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
        return linked(List.of(unlinkedQueue(name))).get(0);
    }

    /** Returns the model of a queue without the members that {@link #linked} takes from other queues. */
    Map<String, Object> unlinkedQueue(String name) {
        var queue = queues.getToShow(new QueueName(name));
        var attributes = queue.queue().attributes();
        var model = addTenantFields(
                read(
                        new GetQueueAttributes(),
                        Map.of("queueName", name),
                        "queueId queueName qps Bps maxMsgHeapNum pollingWaitSeconds msgRetentionSeconds visibilityTimeout maxMsgSize"
                                + " rewindSeconds activeMsgNum inactiveMsgNum delayMsgNum rewindMsgNum counting minMsgTime createUin tags"));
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
        model.put(SOURCES, List.of());
        attributes
                .deadLetterPolicy()
                .filter(DeadLetterPolicy::isComplete)
                .ifPresent(policy -> model.put(POLICY, policy(policy)));
        return model;
    }

    /**
     * Returns copies of the models of queues with their dead-letter sources and the IDs of their dead-letter queues.
     * These may be on other shards, which are asked once for all models.
     */
    List<Map<String, Object>> linked(List<Map<String, Object>> models) {
        var names = models.stream().map(model -> nameIn(model, "QueueName")).collect(Collectors.toSet());
        var sources = queues.references().visibleDeadLetterSources(names);
        var remoteIds = queues.remote()
                .idsOf(models.stream()
                        .flatMap(model -> policyIn(model).stream())
                        .map(policy -> nameIn(policy, TARGET_NAME))
                        .toList());
        var linked = new ArrayList<Map<String, Object>>();
        for (var model : models) {
            var name = nameIn(model, "QueueName");
            var copy = new LinkedHashMap<>(model);
            copy.put(
                    SOURCES,
                    sources.stream()
                            .filter(source -> source.target().equals(name))
                            .limit(SOURCES_MAX)
                            .map(V3ModelMapper::source)
                            .toList());
            policyIn(model).ifPresent(policy -> {
                var withId = new LinkedHashMap<Object, Object>(policy);
                Optional.ofNullable(remoteIds.get(nameIn(policy, TARGET_NAME)))
                        .ifPresent(id -> withId.put(TARGET_ID, id));
                copy.put(POLICY, withId);
            });
            linked.add(copy);
        }
        return linked;
    }

    private static Optional<Map<?, ?>> policyIn(Map<String, Object> model) {
        return model.get(POLICY) instanceof Map<?, ?> policy ? Optional.of(policy) : Optional.empty();
    }

    private QueueName nameIn(Map<?, ?> model, String member) {
        return new QueueName(queues.tenant(), String.valueOf(model.get(member)));
    }

    /** Returns the caller's view of this shard alone, in which the name of a remote queue stands in for its ID. */
    private CmqQueueService local() {
        return queues.with(RemoteQueues.NONE);
    }

    private Map<String, Object> policy(DeadLetterPolicy policy) {
        var model = new LinkedHashMap<String, Object>();
        var target = policy.target().orElseThrow();
        model.put(TARGET_ID, local().idOf(target));
        model.put(TARGET_NAME, target.value());
        model.putAll(pick(DeadLetterParams.members(policy), "policy maxReceiveCount maxTimeToLive"));
        return model;
    }

    static Map<String, Object> source(QueueReference source) {
        return Map.of("QueueId", source.referrerId(), "QueueName", source.referrer());
    }

    Map<String, Object> topic(String name) {
        var topic = queues.topics().get(new TopicName(name));
        var model = addTenantFields(read(
                new GetTopicAttributes(),
                Map.of("topicName", name),
                "topicId topicName msgRetentionSeconds maxMsgSize qps filterType msgCount counting createUin tags"));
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
                "topicName subscriptionName subscriptionId msgCount counting bindingKey endpoint filterTags protocol"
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
        var members = action.perform(local(), new RequestParams(parameters), caller)
                .toCompletableFuture()
                .join()
                .members();
        var model = pick(members, names);
        pick(members, "createTime lastModifyTime")
                .forEach((name, seconds) -> model.put(name, version.time(((Number) seconds).longValue())));
        return model;
    }
}
