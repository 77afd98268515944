/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Inventory.TopicFigures;
import io.quorummq.core.queue.Queues;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.concurrent.CompletionStage;

/** Lists all topics with the counts of their subscriptions, including those whose names CMQ does not allow. */
public final class DescribeTopics implements Action {

    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        var inventory = queues.inventory();
        return Listing.of(params, inventory)
                .page("topicList", inventory.topics(), TopicFigures::name, DescribeTopics::members)
                .answer();
    }

    private static Members members(TopicFigures topic) {
        return new Members()
                .put("topicName", topic.name())
                .put("topicId", topic.id())
                .put("subscriptions", topic.subscriptions())
                .put("publishedTotal", topic.published())
                .counts(topic.counts());
    }

    @Override
    public boolean onlyReads() {
        return true;
    }
}
