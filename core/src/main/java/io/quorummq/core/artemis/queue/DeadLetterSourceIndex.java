/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.QueueRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The IDs of the queues that have a dead-letter policy, by the queue that the policy names. Thread-safe. */
final class DeadLetterSourceIndex {
    private final Map<Long, QueueName> targets = new HashMap<>();
    private final Map<QueueName, Set<Long>> sources = new HashMap<>();

    synchronized void put(long queueId, QueueRecord record) {
        remove(queueId);
        record.attributes().deadLetterQueue().ifPresent(target -> {
            targets.put(queueId, target);
            sources.computeIfAbsent(target, first -> new HashSet<>()).add(queueId);
        });
    }

    synchronized void remove(long queueId) {
        var target = targets.remove(queueId);
        if (target != null) {
            sources.computeIfPresent(target, (name, ids) -> ids.remove(queueId) && ids.isEmpty() ? null : ids);
        }
    }

    synchronized List<Long> sourcesOf(QueueName target) {
        return List.copyOf(sources.getOrDefault(target, Set.of()));
    }
}
