/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.remote.QueueReference;
import io.quorummq.core.remote.QueueReference.Subscriber;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Describes what is deleted together with a queue, and what prevents its deletion. */
final class DependentMembers {
    private static final int NAMED_MAX = 20;

    private static final Comparator<Subscriber> ORDER = Comparator.comparing(
                    (Subscriber one) -> one.topic().value(), String.CASE_INSENSITIVE_ORDER)
            .thenComparing(one -> one.name().value(), String.CASE_INSENSITIVE_ORDER);

    private DependentMembers() {}

    /** The lists have only what the caller may see, and the counts include everything. */
    static void add(CmqQueueService queues, String queue, ResponseBuilder members) {
        List<QueueReference> all = List.of();
        List<QueueReference> sources = List.of();
        // Nothing can refer to a queue with another name.
        if (QueueName.isValid(queue)) {
            var name = new QueueName(queues.tenant(), queue);
            all = queues.references().allTo(name);
            sources = queues.references().visibleDeadLetterSources(Set.of(name));
        }
        var subscriptions = all.stream()
                .filter(reference -> reference.kind() == QueueReference.Kind.SUBSCRIPTION)
                .toList();
        members.put("subscriptionList", visible(queues, subscriptions))
                .put("subscriptionCount", subscriptions.size())
                .put(
                        "deadLetterSourceList",
                        sources.stream()
                                .limit(NAMED_MAX)
                                .map(QueueReference::referrer)
                                .toList())
                .put("deadLetterSourceCount", all.size() - subscriptions.size())
                .put("quarantined", queues.inventory().quarantined(queue).orElse(0));
    }

    private static List<Map<String, Object>> visible(CmqQueueService queues, List<QueueReference> subscriptions) {
        var topics = queues.topics();
        return subscriptions.stream()
                .flatMap(reference -> reference.subscriber().stream())
                .filter(one -> topics.maySee(one.topic()))
                .sorted(ORDER)
                .limit(NAMED_MAX)
                .map(one -> new ResponseBuilder()
                        .put("topicName", one.topic().value())
                        .put("subscriptionName", one.name().value())
                        .map())
                .toList();
    }
}
