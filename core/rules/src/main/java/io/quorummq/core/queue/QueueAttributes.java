/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.Limits;
import io.quorummq.core.message.QueueName;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The immutable attributes of a CMQ queue (section "attributes" of the CMQ queue API). Ranges are checked by
 * {@code AttributeChanges}, which is the only way for a caller to change them.
 *
 * @param maxMessages the maximum number of messages in any state (maxMsgHeapNum)
 * @param pollingWait the wait time for a receive that does not specify one
 * @param visibilityTimeout how long a received message stays invisible
 * @param maxMessageBytes the maximum size of a body in bytes
 * @param retention how long a message is kept after it was enqueued, regardless of its state
 * @param rewind how long a deleted message is retained for rewinding; zero disables rewinding
 * @param trace whether message tracing is enabled
 * @param optional the {@linkplain QueueAttribute#isOptional optional attributes} that are set
 */
public record QueueAttributes(
        long maxMessages,
        Duration pollingWait,
        Duration visibilityTimeout,
        int maxMessageBytes,
        Duration retention,
        Duration rewind,
        Optional<DeadLetterPolicy> deadLetterPolicy,
        boolean trace,
        Map<QueueAttribute, Long> optional,
        QueueTags tags) {
    /**
     * The value of a limit that does not apply. It fits the integer type of every SDK, and a node that does not know
     * this convention treats it as a limit that is never reached.
     */
    public static final int NO_LIMIT = Integer.MAX_VALUE;

    /** CMQ's default attributes. */
    public static final QueueAttributes DEFAULT = new QueueAttributes(
            100_000_000L,
            Duration.ZERO,
            Duration.ofSeconds(30),
            Limits.QueueDefaults.CMQ.messageBytes(),
            Duration.ofSeconds(Limits.QueueDefaults.CMQ.retentionSeconds()),
            Duration.ZERO,
            Optional.empty(),
            false,
            Map.of());

    /** The attributes of a queue for which nothing was set: no limits, and CMQ's defaults where a value is required. */
    public static final QueueAttributes UNSET = new QueueAttributes(
            NO_LIMIT,
            DEFAULT.pollingWait(),
            DEFAULT.visibilityTimeout(),
            NO_LIMIT,
            Duration.ofSeconds(NO_LIMIT),
            DEFAULT.rewind(),
            Optional.empty(),
            false,
            Map.of());

    public QueueAttributes {
        optional = Map.copyOf(optional);
    }

    /** Creates attributes without tags. */
    public QueueAttributes(
            long maxMessages,
            Duration pollingWait,
            Duration visibilityTimeout,
            int maxMessageBytes,
            Duration retention,
            Duration rewind,
            Optional<DeadLetterPolicy> deadLetterPolicy,
            boolean trace,
            Map<QueueAttribute, Long> optional) {
        this(
                maxMessages,
                pollingWait,
                visibilityTimeout,
                maxMessageBytes,
                retention,
                rewind,
                deadLetterPolicy,
                trace,
                optional,
                QueueTags.NONE);
    }

    /** Returns the attributes that CreateQueue uses when the caller specifies none. */
    public static QueueAttributes defaults(Limits limits) {
        var defaults = limits.queueDefaults();
        return DEFAULT.with(QueueAttribute.RETENTION, defaults.retentionSeconds())
                .with(QueueAttribute.MAX_MESSAGE_BYTES, defaults.messageBytes());
    }

    /** Returns the age at which a message is deleted, or zero if there is none or a policy dead-letters it before. */
    public Duration deletionAge() {
        var isDeadLettered = deadLetterPolicy.flatMap(DeadLetterPolicy::maxAge).isPresent();
        return isDeadLettered || !QueueAttribute.RETENTION.isEnforced(this) ? Duration.ZERO : retention;
    }

    /** Returns the age at which a message is deleted or dead-lettered, or an empty result if there is no age limit. */
    public Optional<Duration> maxAge() {
        var byAge = deadLetterPolicy.flatMap(DeadLetterPolicy::maxAge);
        if (!QueueAttribute.RETENTION.isEnforced(this)) {
            return byAge;
        }
        return Optional.of(byAge.filter(age -> age.compareTo(retention) < 0).orElse(retention));
    }

    /** Returns the queue that the dead-letter policy names. */
    public Optional<QueueName> deadLetterQueue() {
        return deadLetterPolicy.flatMap(DeadLetterPolicy::target);
    }

    /** Returns a copy in which one attribute has the given value, in CMQ's unit. */
    public QueueAttributes with(QueueAttribute changed, long value) {
        var set = new HashMap<>(optional);
        if (changed.isOptional()) {
            set.put(changed, value);
            set.remove(changed, changed.unset());
        }
        return new QueueAttributes(
                changed == QueueAttribute.MAX_MESSAGES ? value : maxMessages,
                changed == QueueAttribute.POLLING_WAIT ? Duration.ofSeconds(value) : pollingWait,
                changed == QueueAttribute.VISIBILITY_TIMEOUT ? Duration.ofSeconds(value) : visibilityTimeout,
                changed == QueueAttribute.MAX_MESSAGE_BYTES ? (int) value : maxMessageBytes,
                changed == QueueAttribute.RETENTION ? Duration.ofSeconds(value) : retention,
                changed == QueueAttribute.REWIND ? Duration.ofSeconds(value) : rewind,
                deadLetterPolicy,
                changed == QueueAttribute.TRACE ? value == 1 : trace,
                set,
                tags);
    }

    /** Returns a copy with the given dead-letter policy, or without one if it is null. */
    public QueueAttributes withDeadLetterPolicy(@Nullable DeadLetterPolicy policy) {
        return new QueueAttributes(
                maxMessages,
                pollingWait,
                visibilityTimeout,
                maxMessageBytes,
                retention,
                rewind,
                Optional.ofNullable(policy),
                trace,
                optional,
                tags);
    }

    public QueueAttributes withTags(QueueTags others) {
        return new QueueAttributes(
                maxMessages,
                pollingWait,
                visibilityTimeout,
                maxMessageBytes,
                retention,
                rewind,
                deadLetterPolicy,
                trace,
                optional,
                others);
    }

    /** Returns the name of a setting that waits for {@link io.quorummq.core.FeatureLevel#SQS}, if there is one. */
    public Optional<String> sqsSetting() {
        return EnumSet.range(QueueAttribute.DEFAULT_DELAY, QueueAttribute.PLAIN_LEASES).stream()
                .filter(optional::containsKey)
                .map(QueueAttribute::parameter)
                .findFirst()
                .or(() -> Optional.of("tags").filter(_ -> !tags.isEmpty()))
                .or(() -> Optional.of("visibilityTimeout=0").filter(_ -> visibilityTimeout.isZero()));
    }
}
