/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.Limits;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of the attribute changes that a caller requested. The range of each value is checked when it is
 * added, and constraints between values are checked when the changes are applied.
 */
public final class AttributeChanges {
    private static final AttributeChanges NONE =
            new AttributeChanges(new EnumMap<>(QueueAttribute.class), null, false, null);
    private static final int MAX_RECEIVE_COUNT = 1000;

    private final Map<QueueAttribute, Long> values;
    private final @Nullable DeadLetterPolicy deadLetterPolicy;
    private final boolean endsDeadLettering;
    private final @Nullable QueueTags tags;

    private AttributeChanges(
            Map<QueueAttribute, Long> values,
            @Nullable DeadLetterPolicy deadLetterPolicy,
            boolean endsDeadLettering,
            @Nullable QueueTags tags) {
        this.tags = tags;
        this.values = values;
        this.deadLetterPolicy = deadLetterPolicy;
        this.endsDeadLettering = endsDeadLettering;
    }

    /** Returns the empty set of changes. */
    public static AttributeChanges none() {
        return NONE;
    }

    /** Works like {@link #with(QueueAttribute, long, AttributeRanges)} with CMQ's ranges. */
    public AttributeChanges with(QueueAttribute attribute, long value) {
        return with(attribute, value, AttributeRanges.CMQ);
    }

    /**
     * Returns these changes plus one more, or fails with 4000/10350 if the value is outside its range.
     * {@link QueueAttributes#NO_LIMIT} removes a limit, so that a caller can write back the values that it read.
     */
    public AttributeChanges with(QueueAttribute attribute, long value, AttributeRanges ranges) {
        if (!ranges.allows(attribute, value)) {
            if (attribute == QueueAttribute.REWIND && value > 0) {
                throw CmqError.REWIND_OVER_RETENTION.because(attribute.parameter(), value);
            }
            throw CmqError.OUT_OF_RANGE.because(
                    attribute.parameter(),
                    attribute.shown(value),
                    allowed(attribute, ranges.min(attribute), ranges.max(attribute)));
        }
        var more = new EnumMap<QueueAttribute, Long>(QueueAttribute.class);
        more.putAll(values);
        more.put(attribute, value);
        return new AttributeChanges(more, deadLetterPolicy, endsDeadLettering, tags);
    }

    /** Returns these changes plus a reset of the attribute to its unset state. */
    public AttributeChanges without(QueueAttribute attribute) {
        return with(attribute, attribute.unset());
    }

    /** Works like {@link #with(DeadLetterPolicy, AttributeRanges)} with CMQ's ranges. */
    public AttributeChanges with(DeadLetterPolicy policy) {
        return with(policy, AttributeRanges.CMQ);
    }

    /** Returns these changes plus a dead-letter policy, or fails with 4000/10720 if its limit is outside its range. */
    public AttributeChanges with(DeadLetterPolicy policy, AttributeRanges ranges) {
        var count = policy.maxReceiveCount().orElse(1);
        if (count < 1 || count > MAX_RECEIVE_COUNT) {
            throw CmqError.DEAD_LETTER_PARAMETERS.because("maxReceiveCount", count, "1 to " + MAX_RECEIVE_COUNT);
        }
        var age = policy.maxAge().orElse(null);
        if (age != null && !ranges.allows(age)) {
            throw CmqError.DEAD_LETTER_PARAMETERS.because(
                    "maxTimeToLive",
                    age.toSeconds(),
                    ranges.deadLetterSecondsMin() + " to " + ranges.deadLetterSecondsMax());
        }
        return new AttributeChanges(values, policy, false, tags);
    }

    /** Returns these changes plus the removal of the dead-letter policy. */
    public AttributeChanges withoutDeadLetterPolicy() {
        return new AttributeChanges(values, null, true, tags);
    }

    /** Returns these changes plus the replacement of all tags. */
    public AttributeChanges with(QueueTags others) {
        return new AttributeChanges(values, deadLetterPolicy, endsDeadLettering, others);
    }

    boolean includesOnly(QueueAttribute attribute) {
        return includes(attribute)
                && values.size() == 1
                && deadLetterPolicy == null
                && !endsDeadLettering
                && tags == null;
    }

    boolean includes(QueueAttribute attribute) {
        return values.containsKey(attribute);
    }

    /**
     * Returns these changes with the retention raised to the rewind time if it would be shorter. A replayed message
     * that is older than the retention would expire immediately.
     */
    public AttributeChanges withRetentionCoveringRewind(QueueAttributes before) {
        long rewind = values.getOrDefault(QueueAttribute.REWIND, QueueAttribute.REWIND.of(before));
        long retention = values.getOrDefault(QueueAttribute.RETENTION, QueueAttribute.RETENTION.of(before));
        if (rewind > QueueAttribute.RETENTION.max()) {
            throw CmqError.OUT_OF_RANGE.because(
                    QueueAttribute.REWIND.parameter(),
                    rewind,
                    allowed(QueueAttribute.REWIND, QueueAttribute.RETENTION.max()));
        }
        return rewind > retention ? with(QueueAttribute.RETENTION, rewind) : this;
    }

    private static String allowed(QueueAttribute attribute, long max) {
        return allowed(attribute, attribute.min(), max);
    }

    private static String allowed(QueueAttribute attribute, long min, long max) {
        return attribute.shown(min) + " to " + attribute.shown(max)
                + (attribute.isLimit() || attribute.isBackOff() ? ", or none" : "");
    }

    /** Returns whether the changes set a dead-letter policy. */
    boolean changeDeadLetterPolicy() {
        return deadLetterPolicy != null;
    }

    /**
     * Returns the attributes with these changes applied. Rejects a maxMsgSize above the configured limit (4000/10350),
     * a rewind time above the retention (4000/10700), and dead-lettering at an age that no message can reach
     * (4000/10720).
     */
    public QueueAttributes applyTo(QueueAttributes before, Limits limits) {
        var after = tags == null ? before : before.withTags(tags);
        for (var change : values.entrySet()) {
            after = after.with(change.getKey(), change.getValue());
        }
        if (deadLetterPolicy != null || endsDeadLettering) {
            after = after.withDeadLetterPolicy(deadLetterPolicy);
        }
        if (values.containsKey(QueueAttribute.MAX_MESSAGE_BYTES)
                && QueueAttribute.MAX_MESSAGE_BYTES.isEnforced(after)
                && after.maxMessageBytes() > limits.messageBytes()) {
            throw CmqError.OUT_OF_RANGE.because(
                    QueueAttribute.MAX_MESSAGE_BYTES.parameter(),
                    after.maxMessageBytes(),
                    allowed(QueueAttribute.MAX_MESSAGE_BYTES, limits.messageBytes()));
        }
        for (var refinement : List.of(QueueAttribute.CONTENT_DEDUPLICATION, QueueAttribute.GROUP_DEDUPLICATION)) {
            if (refinement.isOn(after) && !QueueAttribute.TIMED_DEDUPLICATION.isOn(after)) {
                throw CmqError.PARAMETERS_ERROR.because(
                        refinement.parameter(), 1, "only together with timedDeduplication");
            }
        }
        var rewindMax = Math.min(QueueAttribute.RETENTION.of(after), QueueAttribute.RETENTION.max());
        if (QueueAttribute.REWIND.of(after) > rewindMax) {
            throw CmqError.REWIND_OVER_RETENTION.because(
                    QueueAttribute.REWIND.parameter(), QueueAttribute.REWIND.of(after), "0 to " + rewindMax);
        }
        var firstDelay = QueueAttribute.RETRY_DELAY;
        var maxDelay = QueueAttribute.MAX_RETRY_DELAY;
        if (after.optional().containsKey(firstDelay) && firstDelay.of(after) > maxDelay.of(after)) {
            throw CmqError.OUT_OF_RANGE.because(
                    firstDelay.parameter(),
                    firstDelay.of(after),
                    "at most " + maxDelay.parameter() + "=" + maxDelay.of(after));
        }
        var age = after.deadLetterPolicy().flatMap(DeadLetterPolicy::maxAge).orElse(null);
        if (age != null && age.compareTo(after.retention()) >= 0) {
            throw CmqError.DEAD_LETTER_PARAMETERS.because(
                    "maxTimeToLive",
                    age.toSeconds(),
                    "less than msgRetentionSeconds=" + after.retention().toSeconds());
        }
        return after;
    }
}
