/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.Limits;
import io.quorummq.core.message.QueueName;
import java.util.List;

/**
 * Validates a queue's dead-letter policy. The dead-letter queue must exist, dead-letter queues cannot be chained, and
 * each has a limited number of source queues.
 */
final class DeadLetterRules {
    private DeadLetterRules() {}

    /** Validates the policy and returns the attributes with the dead-letter queue's name in its exact case. */
    static QueueAttributes checked(QueueName source, QueueAttributes attributes, List<QueueRecord> all, Limits limits) {
        var policy = attributes.deadLetterPolicy();
        if (policy.isEmpty()) {
            return attributes;
        }
        var name = policy.get().target().withTenant(source.tenant());
        var found = QueueNameResolver.findIn(all, name);
        if (found.map(QueueRecord::name).orElse(name).equals(source) || (found.isEmpty() && name.matches(source))) {
            throw CmqError.DEAD_LETTER_NESTED.because("deadLetterQueue", name, "a queue other than the source queue");
        }
        var target = found.orElseThrow(() -> CmqError.DEAD_LETTER_QUEUE_NOT_FOUND.because("deadLetterQueue", name));
        if (target.attributes().deadLetterPolicy().isPresent()) {
            throw CmqError.DEAD_LETTER_NESTED.because("deadLetterQueue", name, "a queue without a dead-letter queue");
        }
        if (!sourcesOf(source, all).isEmpty()) {
            throw CmqError.DEAD_LETTER_NESTED.because(
                    "queueName", source, "a queue that is not a dead-letter queue itself");
        }
        var others = sourcesOf(target.name(), all).stream()
                .filter(queue -> !queue.name().equals(source))
                .count();
        if (others >= limits.deadLetterSources()) {
            throw CmqError.DEAD_LETTER_TOO_MANY_SOURCES.because(
                    "deadLetterQueue", name, "at most " + limits.deadLetterSources() + " sources");
        }
        return attributes.withDeadLetterPolicy(policy.get().withTarget(target.name()));
    }

    /** Returns the queues that use the given queue as their dead-letter queue. */
    static List<QueueRecord> sourcesOf(QueueName target, List<QueueRecord> all) {
        return all.stream()
                .filter(queue -> queue.attributes()
                        .deadLetterPolicy()
                        .filter(policy -> policy.target().equals(target))
                        .isPresent())
                .toList();
    }
}
