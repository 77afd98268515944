/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.v3;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.ReplyMerger;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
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
import java.util.function.BiFunction;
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
        registerLists(V3ApiVersion.TDMQ, "DescribeCmqQueues", "DescribeCmqTopics", "List");
        registerDescribeAction(
                V3ApiVersion.TDMQ,
                "DescribeCmqQueueDetail",
                lists -> Reply.of(
                        "QueueDescribe", lists.models().queue(lists.params().required("queueName"))),
                Route::toQueue);
        registerDescribeAction(
                V3ApiVersion.TDMQ,
                "DescribeCmqTopicDetail",
                lists -> Reply.of(
                        "TopicDescribe", lists.models().topic(lists.params().required("topicName"))),
                Route::toTopic);
        registerReferenceLists(V3ApiVersion.TDMQ, "DescribeCmqSubscriptionDetail", "DescribeCmqDeadLetterSourceQueues");

        registerLists(V3ApiVersion.CMQ, "DescribeQueueDetail", "DescribeTopicDetail", "Set");
        registerReferenceLists(V3ApiVersion.CMQ, "DescribeSubscriptionDetail", "DescribeDeadLetterSourceQueues");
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

    /** Registers the lists of queues and topics. The names of their members end with the given suffix. */
    private void registerLists(V3ApiVersion version, String ofQueues, String ofTopics, String suffix) {
        var queueList = "Queue" + suffix;
        registerDescribeAction(
                version,
                ofQueues,
                lists -> lists.queues(queueList),
                params -> merged(version, params, (lists, shards) -> lists.mergeQueues(queueList, shards)));
        var topicList = "Topic" + suffix;
        registerDescribeAction(
                version,
                ofTopics,
                lists -> lists.topics(topicList),
                params -> merged(
                        version, params, (lists, shards) -> lists.merge(topicList, "topicName", "TopicName", shards)));
    }

    private void registerReferenceLists(V3ApiVersion version, String ofSubscriptions, String ofDeadLetterSources) {
        registerDescribeAction(
                version,
                ofSubscriptions,
                V3ListQueries::subscriptions,
                params -> params.text("queryType").filter("queue"::equals).isEmpty()
                        ? Route.toTopic(params)
                        : merged(
                                version,
                                params,
                                (lists, shards) ->
                                        lists.merge("SubscriptionSet", "subscriptionName", "TopicName", shards)));
        registerDescribeAction(
                version,
                ofDeadLetterSources,
                V3ListQueries::deadLetterSources,
                params -> Route.toQueue(params, "deadLetterQueueName"));
    }

    private static Route merged(
            V3ApiVersion version,
            RequestParams params,
            BiFunction<V3ListQueries, ReplyMerger.Shards, CompletionStage<Reply>> merge) {
        return new Route.Merged((shards, queues, caller) ->
                merge.apply(new V3ListQueries(new V3ModelMapper(version, queues, caller), params), shards));
    }

    private void registerDescribeAction(
            V3ApiVersion version,
            String name,
            Function<V3ListQueries, Reply> reply,
            Function<RequestParams, Route> routing) {
        all.add(new DescribeAction(version.qualify(name), version, reply, routing));
    }

    private record DescribeAction(
            String name,
            V3ApiVersion version,
            Function<V3ListQueries, Reply> reply,
            Function<RequestParams, Route> routing)
            implements Action {
        @Override
        public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
            return CompletableFuture.completedStage(
                    reply.apply(new V3ListQueries(new V3ModelMapper(version, queues, caller), params)));
        }

        @Override
        public Route route(RequestParams params) {
            return routing.apply(params);
        }

        @Override
        public boolean isReadOnly() {
            return true;
        }
    }
}
