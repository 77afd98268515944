/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.message.DeduplicationId;
import java.math.BigDecimal;

/**
 * The numeric attributes of a queue, each with its CMQ name, its CMQ range and its mapping to {@link QueueAttributes}.
 */
public enum QueueAttribute {
    MAX_MESSAGES("maxMsgHeapNum", 1_000_000, 1_000_000_000),
    POLLING_WAIT("pollingWaitSeconds", 0, 30),
    VISIBILITY_TIMEOUT("visibilityTimeout", 1, 43_200),
    /**
     * The maximum message size. Its upper limit is the lower of CMQ's limit and the configured
     * {@code Limits.messageBytes}.
     */
    MAX_MESSAGE_BYTES("maxMsgSize", 1024, 1_048_576),
    RETENTION("msgRetentionSeconds", 30, 1_296_000),
    /** The rewind time. It must not exceed the queue's retention, which is reported with a separate error. */
    REWIND("rewindSeconds", 0, Integer.MAX_VALUE),
    /** Enables message tracing if the value is 1. */
    TRACE("trace", 0, 1),
    MAX_REQUESTS("maxQps", 1, 1_000_000_000, QueueAttributes.NO_LIMIT),
    MAX_BYTES("maxBps", 1, 2_000_000_000, QueueAttributes.NO_LIMIT),
    /** Allows half messages if the value is 1. */
    TRANSACTION("transaction", 0, 1, 0),
    FIRST_QUERY_INTERVAL("firstQueryInterval", 1, 86_400, 5),
    MAX_QUERY_COUNT("maxQueryCount", 1, 1000, 15),
    /** Delivers the messages of each group one at a time, in order, if the value is 1. */
    ORDERED_GROUPS("orderedGroups", 0, 1, 0),
    /** How long a consumer may leave its oldest message unacknowledged before it is disconnected; 0 for no limit. */
    ACK_TIMEOUT("ackTimeoutSeconds", 0, 604_800, 0),
    /** The delay of an HTTP send that names none. */
    DEFAULT_DELAY("defaultDelaySeconds", 0, 31_536_000, 0),
    /** Remembers deduplication IDs for {@link DeduplicationId#WINDOW} instead of by their number. */
    TIMED_DEDUPLICATION("timedDeduplication", 0, 1, 0),
    /** Derives the deduplication ID of an HTTP send that has none from the body. */
    CONTENT_DEDUPLICATION("contentDeduplication", 0, 1, 0),
    /** Compares deduplication IDs only within a message group. */
    GROUP_DEDUPLICATION("groupDeduplication", 0, 1, 0),
    /** Lets one HTTP receive take several messages of a group. */
    GROUP_BATCHES("groupBatches", 0, 1, 0),
    /** Lets a receipt handle delete its message after the lease has ended, until the next delivery. */
    LATE_DELETES("lateDeletes", 0, 1, 0),
    /** Exempts leases from the back-off when they expire, and from {@code max-delivery-attempts}. */
    PLAIN_LEASES("plainLeases", 0, 1, 0),
    // These form the back-off, and come from the address settings unless they are set.
    RETRY_DELAY("retryDelayMillis", 0, 604_800_000, QueueAttributes.NO_LIMIT),
    RETRY_MULTIPLIER("retryMultiplier", 1000, 100_000, QueueAttributes.NO_LIMIT),
    MAX_RETRY_DELAY("maxRetryDelayMillis", 0, 604_800_000, QueueAttributes.NO_LIMIT),
    RETRY_JITTER("retryJitter", 0, 1000, QueueAttributes.NO_LIMIT);

    private static final int DECIMAL_PLACES = 3;

    private static final long ALWAYS_SET = -1;

    private final String parameter;
    private final long min;
    private final long max;
    private final long usual;

    QueueAttribute(String parameter, long min, long max) {
        this(parameter, min, max, ALWAYS_SET);
    }

    QueueAttribute(String parameter, long min, long max, long usual) {
        this.usual = usual;
        this.parameter = parameter;
        this.min = min;
        this.max = max;
    }

    /** Returns CMQ's name for the attribute, in both requests and responses. */
    public String parameter() {
        return parameter;
    }

    /** Returns the minimum value that CMQ allows. */
    public long min() {
        return min;
    }

    /** Returns the maximum value that CMQ allows. */
    public long max() {
        return max;
    }

    /** Returns the value of this attribute in CMQ's unit. */
    public long of(QueueAttributes queue) {
        return switch (this) {
            case MAX_MESSAGES -> queue.maxMessages();
            case POLLING_WAIT -> queue.pollingWait().toSeconds();
            case VISIBILITY_TIMEOUT -> queue.visibilityTimeout().toSeconds();
            case MAX_MESSAGE_BYTES -> queue.maxMessageBytes();
            case RETENTION -> queue.retention().toSeconds();
            case REWIND -> queue.rewind().toSeconds();
            case TRACE -> queue.trace() ? 1 : 0;
            default -> {
                var set = queue.optional().get(this);
                yield set == null ? usual : set;
            }
        };
    }

    /** Returns whether the attribute is stored and reported only if it has been set. */
    public boolean isOptional() {
        return usual != ALWAYS_SET;
    }

    /** Returns whether the attribute is a limit, which does not apply until it is set. */
    public boolean isLimit() {
        return unset() == QueueAttributes.NO_LIMIT && !isBackOff();
    }

    /** Returns whether the attribute is a switch, whose value 1 means on. */
    public boolean isFlag() {
        return max == 1;
    }

    public boolean isOn(QueueAttributes queue) {
        return of(queue) == 1;
    }

    public boolean isBackOff() {
        return compareTo(RETRY_DELAY) >= 0;
    }

    /** Returns whether users see the attribute as a decimal number. Its value and its range then count thousandths. */
    public boolean isDecimal() {
        return this == RETRY_MULTIPLIER || this == RETRY_JITTER;
    }

    /** Returns a value as users see it. */
    public Number shown(long value) {
        if (!isDecimal()) {
            return value;
        }
        var number = BigDecimal.valueOf(value, DECIMAL_PLACES).stripTrailingZeros();
        return number.scale() > 0 ? (Number) number.doubleValue() : (Number) number.longValue();
    }

    /** Reverses {@link #shown}. */
    public long valueOf(Number shown) {
        return isDecimal() ? Math.round(shown.doubleValue() * Math.pow(10, DECIMAL_PLACES)) : shown.longValue();
    }

    /** Returns whether the attribute applies to the queue. A limit that has not been set does not apply. */
    public boolean isEnforced(QueueAttributes queue) {
        return of(queue) != QueueAttributes.NO_LIMIT;
    }

    /** Returns the attribute's value when it has not been set. */
    long unset() {
        return of(QueueAttributes.UNSET);
    }
}
