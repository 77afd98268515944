/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.v3;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.message.SendMessage;
import io.quorummq.rest.action.queue.ClearQueue;
import io.quorummq.rest.action.queue.DeleteQueue;
import io.quorummq.rest.action.queue.RewindQueue;
import io.quorummq.rest.action.queue.UnbindDeadLetterQueue;
import io.quorummq.rest.action.subscription.ClearSubscriptionFilterTags;
import io.quorummq.rest.action.subscription.SetSubscriptionAttributes;
import io.quorummq.rest.action.subscription.Subscribe;
import io.quorummq.rest.action.subscription.Unsubscribe;
import io.quorummq.rest.action.topic.CreateTopic;
import io.quorummq.rest.action.topic.DeleteTopic;
import io.quorummq.rest.action.topic.PublishMessage;
import io.quorummq.rest.action.topic.SetTopicAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The registry of the CMQ actions that are offered through Tencent Cloud API 3.0, under their names in both versions of
 * that API.
 */
public final class V3Actions {
    private static final Map<String, String> RENAMED =
            Map.of("msgContent", "msgBody", "sourceQueueName", "queueName", "filterTags", "filterTag");

    private final List<Action> all = new ArrayList<>();

    public V3Actions() {
        registerForBothVersions("CreateCmqQueue", CreateCmqQueue::new, "queueId");
        registerForBothVersions("ModifyCmqQueueAttribute", ModifyCmqQueueAttribute::new, "");
        registerForBothVersions("DeleteCmqQueue", new DeleteQueue(), "");
        registerForBothVersions("ClearCmqQueue", new ClearQueue(), "");
        registerForBothVersions("RewindCmqQueue", new RewindQueue(), "");
        registerForBothVersions("UnbindCmqDeadLetter", new UnbindDeadLetterQueue(), "");
        registerForBothVersions("CreateCmqTopic", new CreateTopic(), "topicId");
        registerForBothVersions("ModifyCmqTopicAttribute", new SetTopicAttributes(), "");
        registerForBothVersions("DeleteCmqTopic", new DeleteTopic(), "");
        registerForBothVersions("CreateCmqSubscribe", new Subscribe(), "subscriptionId");
        registerForBothVersions("ModifyCmqSubscriptionAttribute", new SetSubscriptionAttributes(), "");
        registerForBothVersions("DeleteCmqSubscribe", new Unsubscribe(), "");
        registerForBothVersions("ClearCmqSubscriptionFilterTags", new ClearSubscriptionFilterTags(), "");
        all.add(new V3ActionAdapter(V3ApiVersion.TDMQ.qualify("SendCmqMsg"), new SendMessage(), RENAMED, "msgId"));
        all.add(new V3ActionAdapter(
                V3ApiVersion.TDMQ.qualify("PublishCmqMsg"), new PublishMessage(), RENAMED, "msgId"));
        all.add(new DescribeMqMsgTrace());
        registerDescribeAction(V3ApiVersion.TDMQ, "DescribeCmqQueues", lists -> lists.queues("QueueList"));
        registerDescribeAction(V3ApiVersion.TDMQ, "DescribeCmqTopics", lists -> lists.topics("TopicList"));
        registerDescribeAction(
                V3ApiVersion.TDMQ,
                "DescribeCmqQueueDetail",
                lists -> Reply.of(
                        "QueueDescribe", lists.models().queue(lists.params().required("queueName"))));
        registerDescribeAction(
                V3ApiVersion.TDMQ,
                "DescribeCmqTopicDetail",
                lists -> Reply.of(
                        "TopicDescribe", lists.models().topic(lists.params().required("topicName"))));
        registerDescribeAction(V3ApiVersion.TDMQ, "DescribeCmqSubscriptionDetail", V3ListQueries::subscriptions);
        registerDescribeAction(
                V3ApiVersion.TDMQ, "DescribeCmqDeadLetterSourceQueues", V3ListQueries::deadLetterSources);
        registerDescribeAction(V3ApiVersion.CMQ, "DescribeQueueDetail", lists -> lists.queues("QueueSet"));
        registerDescribeAction(V3ApiVersion.CMQ, "DescribeTopicDetail", lists -> lists.topics("TopicSet"));
        registerDescribeAction(V3ApiVersion.CMQ, "DescribeSubscriptionDetail", V3ListQueries::subscriptions);
        registerDescribeAction(V3ApiVersion.CMQ, "DescribeDeadLetterSourceQueues", V3ListQueries::deadLetterSources);
    }

    public List<Action> all() {
        return List.copyOf(all);
    }

    /** Registers an action for both API versions. The older version uses the same name without "Cmq". */
    private void registerForBothVersions(String name, Action action, String answered) {
        registerForBothVersions(name, version -> action, answered);
    }

    private void registerForBothVersions(String name, Function<V3ApiVersion, Action> action, String answered) {
        all.add(new V3ActionAdapter(
                V3ApiVersion.TDMQ.qualify(name), action.apply(V3ApiVersion.TDMQ), RENAMED, answered));
        all.add(new V3ActionAdapter(
                V3ApiVersion.CMQ.qualify(name.replace("Cmq", "")), action.apply(V3ApiVersion.CMQ), RENAMED, answered));
    }

    private void registerDescribeAction(V3ApiVersion version, String name, Function<V3ListQueries, Reply> reply) {
        all.add(new DescribeAction(version.qualify(name), version, reply));
    }

    private record DescribeAction(String name, V3ApiVersion version, Function<V3ListQueries, Reply> reply)
            implements Action {
        @Override
        public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
            return CompletableFuture.completedStage(
                    reply.apply(new V3ListQueries(new V3ModelMapper(version, queues, caller), params)));
        }

        @Override
        public boolean isReadOnly() {
            return true;
        }
    }
}
