/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How a CMQ queue behaves (section "attributes" of the CMQ queue API); immutable. Ranges are checked by
 * {@code AttributeChanges}, which is the only way a caller gets to change one.
 *
 * @param maxMessages most messages kept, in any state (maxMsgHeapNum)
 * @param pollingWait how long a receive waits that names no time of its own
 * @param visibilityTimeout how long a received message stays invisible
 * @param maxMessageBytes most bytes of one body
 * @param retention how long a message is kept after it was enqueued, whatever its state
 * @param rewind how long a deleted message is kept for rewinding; zero is off
 * @param trace whether what becomes of each message is recorded
 * @param optional those of the {@linkplain Attribute#isOptional optional attributes} that are set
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
        Map<Attribute, Long> optional) {
    /**
     * What a limit holds that does not bind. It fits the integers of every SDK, and a node that knows no such limits takes it for
     * a number that nobody reaches.
     */
    public static final int NO_LIMIT = Integer.MAX_VALUE;

    /** What CreateQueue gives a queue where the caller says nothing. */
    public static final QueueAttributes DEFAULT = new QueueAttributes(
            100_000_000L,
            Duration.ZERO,
            Duration.ofSeconds(30),
            65536,
            Duration.ofSeconds(345_600),
            Duration.ZERO,
            Optional.empty());

    /** What a queue has of which nobody set anything: no limits, and CMQ's defaults where there has to be a value. */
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

    /** Without a trace. */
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

    /** How old a message may grow before it is deleted or becomes a dead letter; empty where age does not matter. */
    public Optional<Duration> maxAge() {
        var byAge = deadLetterPolicy
                .filter(DeadLetterPolicy.ByAge.class::isInstance)
                .map(policy -> ((DeadLetterPolicy.ByAge) policy).maxTimeToLive());
        if (!Attribute.RETENTION.binds(this)) {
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

    QueueAttributes withRewind(Duration value) {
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

    QueueAttributes withOptional(Attribute attribute, long value) {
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

    /** These attributes with this dead-letter policy. */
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

    /** These attributes with dead-lettering off. */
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
