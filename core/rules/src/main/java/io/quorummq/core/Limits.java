/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.time.Duration;

/**
 * The limits of the CMQ API. Where CMQ's two documented generations differ, the more permissive value applies; the
 * maximum delay exceeds both. Other interfaces have {@linkplain #forNativeRequests larger batches}.
 *
 * @param queues the maximum number of queues created or configured through the CMQ API; others are not counted
 * @param batchMessages the maximum number of messages in a batch call
 * @param batchBytes the maximum total size of the bodies in a batch send, in bytes
 * @param messageBytes the upper limit for a queue's maxMsgSize, and the maximum body size on a queue that CMQ does
 *     not govern, in bytes
 * @param delay the maximum delaySeconds of a send
 * @param deadLetterSources the maximum number of queues that can share a dead-letter queue
 * @param strictNames whether only names in CMQ's grammar are accepted, and new ones must not have underscores
 */
public record Limits(
        int queues,
        int batchMessages,
        int batchBytes,
        int messageBytes,
        Duration delay,
        int deadLetterSources,
        boolean strictNames,
        QueueDefaults queueDefaults) {
    /** The smallest maxMsgSize that a queue can have. */
    public static final int MESSAGE_BYTES_MIN = 1024;

    /** The most messages in a batch of the REST API or a command. A batch is one transaction, which is held in memory. */
    public static final int NATIVE_BATCH_MESSAGES = 1000;

    /** The default limits. */
    public static final Limits DEFAULT =
            new Limits(1000, 16, 1 << 20, 1 << 20, Duration.ofDays(365), 6, false, QueueDefaults.CMQ);

    /** The limits that CMQ's API gives a queue whose creator specifies none. {@link Integer#MAX_VALUE} stands for no limit. */
    public record QueueDefaults(int retentionSeconds, int messageBytes) {
        public static final QueueDefaults CMQ = new QueueDefaults(345_600, 65_536);
    }

    /** Validates the limits. */
    public Limits {
        if (queues < 1 || batchMessages < 1 || deadLetterSources < 1 || batchBytes < 1) {
            throw new IllegalArgumentException(
                    "every limit must be at least 1, but got queues " + queues + ", batchMessages " + batchMessages
                            + ", batchBytes " + batchBytes + ", deadLetterSources " + deadLetterSources);
        }
        if (messageBytes < MESSAGE_BYTES_MIN) {
            throw new IllegalArgumentException("the message size limit messageBytes " + messageBytes
                    + " is less than the minimum of " + MESSAGE_BYTES_MIN);
        }
        if (delay.isNegative()) {
            throw new IllegalArgumentException(
                    "negative delay " + delay + " as the maximum message delay; allowed: 0 or more");
        }
    }

    /** Rejects a request for no messages or too many with 4000/10370. */
    public void checkBatchSize(String parameter, int messages) {
        if (messages < 1 || messages > batchMessages) {
            throw CmqError.BATCH_SIZE.because(parameter, messages, "1 to " + batchMessages);
        }
    }

    /** Rejects a batch whose messages are too large together with 4470/10300. */
    public void checkBatchBytes(int messages, long bytes) {
        if (messages > 1 && bytes > batchBytes) {
            throw CmqError.BATCH_TOO_LARGE.because("msgBody bytes", bytes, "at most " + batchBytes);
        }
    }

    /** Rejects the message of a request if it is empty (4000/10120) or too large (4400/10230). */
    public void checkMessageBytes(int bytes) {
        checkMessageBytes(bytes, messageBytes);
    }

    /** Works like {@link #checkMessageBytes(int)} for a destination that may have a lower limit. */
    public void checkMessageBytes(int bytes, int ownMax) {
        if (bytes == 0) {
            throw CmqError.EMPTY_BODY.exception();
        }
        var max = Math.min(ownMax, messageBytes);
        if (bytes > max) {
            throw CmqError.MESSAGE_TOO_LARGE.because("message bytes", bytes, "at most " + max);
        }
    }

    /** Rejects a delay that is too long with 4000/10692. */
    public void checkDelay(Duration requested) {
        if (requested.compareTo(delay) > 0) {
            throw CmqError.DELAY_OUT_OF_RANGE.because(
                    "delaySeconds", requested.toSeconds(), "0 to " + delay.toSeconds());
        }
    }

    /** Returns the limits for the REST API, the commands and the console. */
    public Limits forNativeRequests() {
        return new Limits(
                queues,
                NATIVE_BATCH_MESSAGES,
                batchBytes,
                messageBytes,
                delay,
                Integer.MAX_VALUE,
                strictNames,
                queueDefaults);
    }

    /** Returns a copy with the given maximum body size. */
    public Limits withMessageBytes(int most) {
        return new Limits(
                queues, batchMessages, batchBytes, most, delay, deadLetterSources, strictNames, queueDefaults);
    }

    /** Returns a copy that uses the older (strict) or the newer naming rules. */
    public Limits withStrictNames(boolean strict) {
        return new Limits(
                queues, batchMessages, batchBytes, messageBytes, delay, deadLetterSources, strict, queueDefaults);
    }
}
