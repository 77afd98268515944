/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.Limits;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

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
        Map<QueueAttribute, Long> optional) {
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
            Optional.empty());

    /** The attributes of a queue for which nothing was set: no limits, and CMQ's defaults where a value is required. */
    public static final QueueAttributes UNSET = new QueueAttributes(
            NO_LIMIT,
            DEFAULT.pollingWait(),
            DEFAULT.visibilityTimeout(),
            NO_LIMIT,
            Duration.ofSeconds(NO_LIMIT),
            DEFAULT.rewind(),
            Optional.empty());

    public QueueAttributes {
        optional = Map.copyOf(optional);
    }

    /** Creates attributes with tracing disabled. */
    public QueueAttributes(
            long maxMessages,
            Duration pollingWait,
            Duration visibilityTimeout,
            int maxMessageBytes,
            Duration retention,
            Duration rewind,
            Optional<DeadLetterPolicy> deadLetterPolicy) {
        this(
                maxMessages,
                pollingWait,
                visibilityTimeout,
                maxMessageBytes,
                retention,
                rewind,
                deadLetterPolicy,
                false,
                Map.of());
    }

    /** Returns the attributes that CreateQueue uses when the caller specifies none. */
    public static QueueAttributes defaults(Limits limits) {
        var defaults = limits.queueDefaults();
        return DEFAULT.withRetention(Duration.ofSeconds(defaults.retentionSeconds()))
                .withMaxMessageBytes(defaults.messageBytes());
    }

    /** Returns the age at which a message is deleted, or zero if there is none or a policy dead-letters it before. */
    public Duration deletionAge() {
        var isDeadLettered = deadLetterPolicy
                .filter(DeadLetterPolicy.ByAge.class::isInstance)
                .isPresent();
        return isDeadLettered || !QueueAttribute.RETENTION.isEnforced(this) ? Duration.ZERO : retention;
    }

    /** Returns the age at which a message is deleted or dead-lettered, or an empty result if there is no age limit. */
    public Optional<Duration> maxAge() {
        var byAge = deadLetterPolicy
                .filter(DeadLetterPolicy.ByAge.class::isInstance)
                .map(policy -> ((DeadLetterPolicy.ByAge) policy).maxTimeToLive());
        if (!QueueAttribute.RETENTION.isEnforced(this)) {
            return byAge;
        }
        return Optional.of(byAge.filter(age -> age.compareTo(retention) < 0).orElse(retention));
    }

    QueueAttributes withMaxMessages(long value) {
        return new QueueAttributes(
                value,
                pollingWait,
                visibilityTimeout,
                maxMessageBytes,
                retention,
                rewind,
                deadLetterPolicy,
                trace,
                optional);
    }

    QueueAttributes withPollingWait(Duration value) {
        return new QueueAttributes(
                maxMessages,
                value,
                visibilityTimeout,
                maxMessageBytes,
                retention,
                rewind,
                deadLetterPolicy,
                trace,
                optional);
    }

    QueueAttributes withVisibilityTimeout(Duration value) {
        return new QueueAttributes(
                maxMessages, pollingWait, value, maxMessageBytes, retention, rewind, deadLetterPolicy, trace, optional);
    }

    QueueAttributes withMaxMessageBytes(int value) {
        return new QueueAttributes(
                maxMessages,
                pollingWait,
                visibilityTimeout,
                value,
                retention,
                rewind,
                deadLetterPolicy,
                trace,
                optional);
    }

    QueueAttributes withRetention(Duration value) {
        return new QueueAttributes(
                maxMessages,
                pollingWait,
                visibilityTimeout,
                maxMessageBytes,
                value,
                rewind,
                deadLetterPolicy,
                trace,
                optional);
    }

    public QueueAttributes withRewind(Duration value) {
        return new QueueAttributes(
                maxMessages,
                pollingWait,
                visibilityTimeout,
                maxMessageBytes,
                retention,
                value,
                deadLetterPolicy,
                trace,
                optional);
    }

    QueueAttributes withOptional(QueueAttribute attribute, long value) {
        var set = new HashMap<>(optional);
        set.put(attribute, value);
        set.remove(attribute, attribute.unset());
        return new QueueAttributes(
                maxMessages,
                pollingWait,
                visibilityTimeout,
                maxMessageBytes,
                retention,
                rewind,
                deadLetterPolicy,
                trace,
                set);
    }

    QueueAttributes withTrace(boolean value) {
        return new QueueAttributes(
                maxMessages,
                pollingWait,
                visibilityTimeout,
                maxMessageBytes,
                retention,
                rewind,
                deadLetterPolicy,
                value,
                optional);
    }

    /** Returns a copy with the given dead-letter policy. */
    public QueueAttributes withDeadLetterPolicy(DeadLetterPolicy policy) {
        return new QueueAttributes(
                maxMessages,
                pollingWait,
                visibilityTimeout,
                maxMessageBytes,
                retention,
                rewind,
                Optional.of(policy),
                trace,
                optional);
    }

    /** Returns a copy without a dead-letter policy. */
    public QueueAttributes withoutDeadLetterPolicy() {
        return new QueueAttributes(
                maxMessages,
                pollingWait,
                visibilityTimeout,
                maxMessageBytes,
                retention,
                rewind,
                Optional.empty(),
                trace,
                optional);
    }
}
