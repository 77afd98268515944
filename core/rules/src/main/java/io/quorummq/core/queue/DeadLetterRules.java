/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.remote.QueueInfo;
import io.quorummq.core.remote.RemoteQueues;
import java.util.Set;

/**
 * Validates a queue's dead-letter policy. The dead-letter queue must exist, dead-letter queues cannot be chained, and
 * the CMQ API limits the number of source queues.
 */
final class DeadLetterRules {
    private DeadLetterRules() {}

    /** Validates the policy and returns the attributes with the dead-letter queue's name in its exact case. */
    static QueueAttributes checked(
            QueueName source,
            QueueAttributes attributes,
            QueueNameResolver names,
            QueueReferences references,
            RemoteQueues remote,
            int sourcesMax) {
        var policy = attributes.deadLetterPolicy();
        if (policy.isEmpty() || policy.get().target().isEmpty()) {
            return attributes;
        }
        var broker = names.broker();
        var name = policy.get().target().get().withTenant(source.tenant());
        QueueReferences.requireTarget(broker, name, "deadLetterQueue");
        var found = names.find(name).map(QueueReferences::infoOf).or(() -> remote.find(name));
        if (found.map(QueueInfo::name).orElse(name).equals(source)
                || (found.isEmpty() && names.ignoresCase() && name.matches(source))) {
            throw CmqError.DEAD_LETTER_NESTED.because("deadLetterQueue", name, "a queue other than the source queue");
        }
        broker.findQualified(source).ifPresent(queue -> queue.requireOtherAddress(name));
        var target = found.orElseThrow(() -> CmqError.DEAD_LETTER_QUEUE_NOT_FOUND.because("deadLetterQueue", name));
        if (target.hasDeadLetterPolicy()) {
            throw CmqError.DEAD_LETTER_NESTED.because("deadLetterQueue", name, "a queue without a dead-letter queue");
        }
        var policies = references.deadLetterSources(Set.of(source, target.name()));
        if (policies.stream().anyMatch(other -> other.target().equals(source))) {
            throw CmqError.DEAD_LETTER_NESTED.because(
                    "queueName", source, "a queue that is not a dead-letter queue itself");
        }
        var others = policies.stream()
                .filter(other -> !other.referrer().equals(source.value()))
                .count();
        if (others >= sourcesMax) {
            throw CmqError.DEAD_LETTER_TOO_MANY_SOURCES.because(
                    "deadLetterQueue", name, "at most " + sourcesMax + " sources");
        }
        return attributes.withDeadLetterPolicy(policy.get().withTarget(target.name()));
    }
}
