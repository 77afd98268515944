/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import io.quorummq.core.Digests;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** The ID that a producer assigns to a send, so that the queue stores it only once however often it is repeated. */
public record DeduplicationId(String value) {
    /** The maximum number of characters in an ID. */
    public static final int LENGTH_MAX = 128;

    /** How long a queue with {@code timedDeduplication} remembers an ID. */
    public static final Duration WINDOW = Duration.ofMinutes(5);

    /** Rejects an invalid ID. */
    public DeduplicationId {
        if (!isValid(value)) {
            throw new IllegalArgumentException("invalid deduplication id: " + value + "; allowed: 1 to " + LENGTH_MAX
                    + " visible ASCII characters");
        }
    }

    /** Returns the ID of a message in a queue with {@code contentDeduplication}. */
    public static DeduplicationId ofContent(String body) {
        return new DeduplicationId(Digests.sha256Hex(body.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns whether the text consists of 1 to 128 visible ASCII characters. */
    public static boolean isValid(String text) {
        return !text.isEmpty() && text.length() <= LENGTH_MAX && text.chars().allMatch(c -> c > ' ' && c < 0x7F);
    }

    @Override
    public String toString() {
        return value;
    }
}
