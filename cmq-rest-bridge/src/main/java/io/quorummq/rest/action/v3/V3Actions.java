/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.v3;

import io.quorummq.core.queue.Queues;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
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

/** The registry of all API 3.0 actions, under their names in both versions of that API. */
public final class V3Actions {
    private static final Map<String, String> RENAMED =
            Map.of("msgContent", "msgBody", "sourceQueueName", "queueName", "filterTags", "filterTag");

    private final List<Action> all = new ArrayList<>();

    public V3Actions() {
        both("CreateCmqQueue", CreateCmqQueue::new, "queueId");
        both("ModifyCmqQueueAttribute", ModifyCmqQueueAttribute::new, "");
        both("DeleteCmqQueue", new DeleteQueue(), "");
        both("ClearCmqQueue", new ClearQueue(), "");
        both("RewindCmqQueue", new RewindQueue(), "");
        both("UnbindCmqDeadLetter", new UnbindDeadLetterQueue(), "");
        both("CreateCmqTopic", new CreateTopic(), "topicId");
        both("ModifyCmqTopicAttribute", new SetTopicAttributes(), "");
        both("DeleteCmqTopic", new DeleteTopic(), "");
        both("CreateCmqSubscribe", new Subscribe(), "subscriptionId");
        both("ModifyCmqSubscriptionAttribute", new SetSubscriptionAttributes(), "");
        both("DeleteCmqSubscribe", new Unsubscribe(), "");
        both("ClearCmqSubscriptionFilterTags", new ClearSubscriptionFilterTags(), "");
        all.add(new Translated(Version.TDMQ.qualify("SendCmqMsg"), new SendMessage(), RENAMED, "msgId"));
        all.add(new Translated(Version.TDMQ.qualify("PublishCmqMsg"), new PublishMessage(), RENAMED, "msgId"));
        all.add(new DescribeMqMsgTrace());
        describing(Version.TDMQ, "DescribeCmqQueues", lists -> lists.queues("QueueList"));
        describing(Version.TDMQ, "DescribeCmqTopics", lists -> lists.topics("TopicList"));
        describing(
                Version.TDMQ,
                "DescribeCmqQueueDetail",
                lists -> Reply.of(
                        "QueueDescribe", lists.models().queue(lists.params().required("queueName"))));
        describing(
                Version.TDMQ,
                "DescribeCmqTopicDetail",
                lists -> Reply.of(
                        "TopicDescribe", lists.models().topic(lists.params().required("topicName"))));
        describing(Version.TDMQ, "DescribeCmqSubscriptionDetail", Lists::subscriptions);
        describing(Version.TDMQ, "DescribeCmqDeadLetterSourceQueues", Lists::deadLetterSources);
        describing(Version.CMQ, "DescribeQueueDetail", lists -> lists.queues("QueueSet"));
        describing(Version.CMQ, "DescribeTopicDetail", lists -> lists.topics("TopicSet"));
        describing(Version.CMQ, "DescribeSubscriptionDetail", Lists::subscriptions);
        describing(Version.CMQ, "DescribeDeadLetterSourceQueues", Lists::deadLetterSources);
    }

    public List<Action> all() {
        return List.copyOf(all);
    }

    /** Registers an action for both API versions. The older version uses the same name without "Cmq". */
    private void both(String name, Action action, String answered) {
        both(name, version -> action, answered);
    }

    private void both(String name, Function<Version, Action> action, String answered) {
        all.add(new Translated(Version.TDMQ.qualify(name), action.apply(Version.TDMQ), RENAMED, answered));
        all.add(new Translated(
                Version.CMQ.qualify(name.replace("Cmq", "")), action.apply(Version.CMQ), RENAMED, answered));
    }

    private void describing(Version version, String name, Function<Lists, Reply> reply) {
        all.add(new Describing(version.qualify(name), version, reply));
    }

    private record Describing(String name, Version version, Function<Lists, Reply> reply) implements Action {
        @Override
        public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
            return CompletableFuture.completedStage(
                    reply.apply(new Lists(new Models(version, queues, caller), params)));
        }

        @Override
        public boolean onlyReads() {
            return true;
        }
    }
}
