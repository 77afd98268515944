/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.BackOff;
import io.quorummq.core.QueueRetryPolicy;
import io.quorummq.core.QueueRetryPolicy.Part;
import io.quorummq.core.message.QueueName;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;

/** Maps the attributes of a queue to the parts of its retry policy. */
public final class RetryAttributes {
    /** The maximum pause as a multiple of the first, unless it is set. */
    private static final int MAX_FACTOR = 10;

    private RetryAttributes() {}

    /** Returns the configured policy with the parts that the attributes set. */
    public static QueueRetryPolicy applyTo(QueueRetryPolicy configured, QueueAttributes attributes) {
        var backOff = configured.backOff();
        var parts = EnumSet.noneOf(Part.class);
        var set = attributes.optional();
        var limit = attributes
                .deadLetterPolicy()
                .map(DeadLetterPolicy::maxReceiveCount)
                .orElse(OptionalInt.empty());
        limit.ifPresent(_ -> parts.add(Part.ATTEMPTS));
        attributes.deadLetterQueue().ifPresent(_ -> parts.add(Part.DEAD_LETTER_QUEUE));
        BiFunction<Part, QueueAttribute, Optional<Number>> value = (part, attribute) -> {
            if (!set.containsKey(attribute)) {
                return Optional.empty();
            }
            parts.add(part);
            return Optional.of(attribute.shown(attribute.of(attributes)));
        };
        long first = value.apply(Part.FIRST_DELAY, QueueAttribute.RETRY_DELAY)
                .orElse(backOff.firstMillis())
                .longValue();
        var isMaxDerived = backOff.maxMillis() == MAX_FACTOR * backOff.firstMillis();
        var inheritedMax = !parts.contains(Part.FIRST_DELAY)
                ? backOff.maxMillis()
                : isMaxDerived ? MAX_FACTOR * first : Math.max(first, backOff.maxMillis());
        return new QueueRetryPolicy(
                limit.orElse(configured.attempts()),
                new BackOff(
                        first,
                        value.apply(Part.MULTIPLIER, QueueAttribute.RETRY_MULTIPLIER)
                                .orElse(backOff.multiplier())
                                .doubleValue(),
                        value.apply(Part.MAX_DELAY, QueueAttribute.MAX_RETRY_DELAY)
                                .orElse(inheritedMax)
                                .longValue(),
                        value.apply(Part.JITTER, QueueAttribute.RETRY_JITTER)
                                .orElse(backOff.jitter())
                                .doubleValue()),
                attributes.deadLetterQueue().map(QueueName::address).orElse(configured.deadLetterAddress()),
                parts);
    }
}
