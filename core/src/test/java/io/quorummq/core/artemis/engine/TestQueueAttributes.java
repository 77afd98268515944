/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttributes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates queue attributes that differ from CMQ's defaults in one value, which may be lower than the CMQ API allows.
 */
public final class TestQueueAttributes {
    private static final QueueAttributes STANDARD = QueueAttributes.DEFAULT;

    private TestQueueAttributes() {}

    public static QueueAttributes visibility(Duration timeout) {
        return of(STANDARD.maxMessages(), timeout, STANDARD.maxMessageBytes(), STANDARD.retention(), null);
    }

    /** Returns attributes that retain consumed messages for the given time. */
    public static QueueAttributes rewind(Duration time) {
        return new QueueAttributes(
                STANDARD.maxMessages(),
                STANDARD.pollingWait(),
                Duration.ofHours(12),
                2 << 20,
                STANDARD.retention(),
                time,
                Optional.empty(),
                false,
                Map.of());
    }

    public static QueueAttributes visibility(int seconds) {
        return visibility(Duration.ofSeconds(seconds));
    }

    public static QueueAttributes visibility(int seconds, DeadLetterPolicy policy) {
        return visibility(seconds).withDeadLetterPolicy(policy);
    }

    public static QueueAttributes maxMessageBytes(int bytes) {
        return of(STANDARD.maxMessages(), STANDARD.visibilityTimeout(), bytes, STANDARD.retention(), null);
    }

    public static QueueAttributes maxMessages(long messages) {
        return of(messages, STANDARD.visibilityTimeout(), STANDARD.maxMessageBytes(), STANDARD.retention(), null);
    }

    public static QueueAttributes retention(Duration retention) {
        return of(STANDARD.maxMessages(), STANDARD.visibilityTimeout(), STANDARD.maxMessageBytes(), retention, null);
    }

    /** Returns attributes with the given dead-letter policy and bodies of up to 2 MiB. */
    public static QueueAttributes deadLetters(DeadLetterPolicy policy) {
        return of(STANDARD.maxMessages(), STANDARD.visibilityTimeout(), 2 << 20, STANDARD.retention(), policy);
    }

    private static QueueAttributes of(
            long maxMessages,
            Duration visibilityTimeout,
            int maxMessageBytes,
            Duration retention,
            @Nullable DeadLetterPolicy policy) {
        return new QueueAttributes(
                maxMessages,
                STANDARD.pollingWait(),
                visibilityTimeout,
                maxMessageBytes,
                retention,
                STANDARD.rewind(),
                Optional.ofNullable(policy),
                false,
                Map.of());
    }
}
