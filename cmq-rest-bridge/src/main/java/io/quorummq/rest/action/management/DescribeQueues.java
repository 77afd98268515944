/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Inventory.QueueSummary;
import io.quorummq.core.management.QueueDefinition;
import io.quorummq.core.management.QueueStatistics;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.util.Comparator;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;

/** Lists all queues with their counts, including subscriptions and other queues that CMQ actions cannot use. */
public final class DescribeQueues implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var inventory = queues.inventory();
        var listing = ListRequest.of(params, inventory);
        var measure = sortKey(params, listing.now());
        var name = params.text("queueName");
        var topic = params.text("topicName");
        var all = inventory.queues().stream()
                .filter(queue -> name.isEmpty() || queue.name().equals(name.get()))
                .filter(queue -> topic.isEmpty() || isOfTopic(queue.definition(), topic.get()))
                .sorted(Comparator.comparingLong(queue -> -measure.applyAsLong(queue.counts())))
                .toList();
        return listing.page("queueList", all, QueueSummary::name, DescribeQueues::members)
                .completedReply();
    }

    /** Returns the sort key. Queues are sorted by it in descending order, and by name if it is equal. */
    private static ToLongFunction<QueueStatistics> sortKey(RequestParams params, long now) {
        return switch (params.oneOf("sort", "name", "messages", "oldest", "consumers", "deadLettered")) {
            case "messages" -> QueueStatistics::messages;
            case "oldest" -> counts -> counts.age(now);
            case "consumers" -> QueueStatistics::consumers;
            case "deadLettered" -> QueueStatistics::deadLettered;
            default -> counts -> 0;
        };
    }

    private static boolean isOfTopic(QueueDefinition queue, String topic) {
        return queue.kind() != QueueDefinition.Kind.QUEUE && queue.address().equals(topic);
    }

    private static ResponseBuilder members(QueueSummary summary) {
        var queue = summary.definition();
        return new ResponseBuilder()
                .put("queueName", queue.name())
                .put("address", queue.address())
                .putEnum("kind", queue.kind())
                .put("queueId", summary.id())
                .flag("governed", summary.isGoverned())
                .flag("durable", summary.isDurable())
                .put("filter", queue.filter())
                .put("lastValueKey", queue.lastValueKey())
                .flag("nonDestructive", queue.isNonDestructive())
                .flag("exclusive", queue.isExclusive())
                .put("maxConsumers", queue.maxConsumers())
                .counts(summary.counts());
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
