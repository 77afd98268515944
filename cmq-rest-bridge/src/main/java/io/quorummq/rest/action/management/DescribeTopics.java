/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Inventory.TopicSummary;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.ListMerger;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Lists all topics with the counts of their subscriptions. */
public final class DescribeTopics implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var allowed = new AllowedMember(queues, params);
        var inventory = queues.inventory();
        var configured = ListRequest.configuredNames(params, inventory);
        var topics = params.text("topicName")
                .map(name -> inventory.topic(name).stream().toList())
                .orElseGet(inventory::topics);
        return ListRequest.of(params, inventory)
                .page("topicList", topics, TopicSummary::name, topic -> {
                    var members = allowed.ofTopic(members(topic), topic.name());
                    configured.ifPresent(names -> members.flag("configured", names.contains(topic.name())));
                    return members;
                })
                .completedReply();
    }

    @Override
    public Route route(RequestParams params) {
        return params.text("topicName").isPresent()
                ? Route.toTopic(params)
                : ListRequest.merged(params, "topicList", () -> ListMerger.byName("topicName"));
    }

    private static ResponseBuilder members(TopicSummary topic) {
        return new ResponseBuilder()
                .put("topicName", topic.name())
                .put("topicId", topic.id())
                .put("subscriptions", topic.subscriptions())
                .put("publishedTotal", topic.published())
                .counts(topic.counts());
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
