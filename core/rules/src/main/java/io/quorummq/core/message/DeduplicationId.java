/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

/** The ID that a producer assigns to a send, so that the queue stores it only once however often it is repeated. */
public record DeduplicationId(String value) {
    /** The maximum number of characters in an ID. */
    public static final int LENGTH_MAX = 127;

    /** Rejects an invalid ID. */
    public DeduplicationId {
        if (!isValid(value)) {
            throw new IllegalArgumentException("invalid deduplication id: " + value + "; allowed: 1 to " + LENGTH_MAX
                    + " visible ASCII characters");
        }
    }

    /** Returns whether the text consists of 1 to 127 visible ASCII characters. */
    public static boolean isValid(String text) {
        return !text.isEmpty() && text.length() <= LENGTH_MAX && text.chars().allMatch(c -> c > ' ' && c < 0x7F);
    }

    @Override
    public String toString() {
        return value;
    }
}
