/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import java.util.Optional;

/**
 * The token that allows a received message to be deleted. It is a random 63-bit number that changes with every receive.
 * Only a message's newest handle is valid, and only until the message becomes visible again.
 */
public record ReceiptHandle(long value) {
    /** Rejects a negative number, because a handle has 63 bits. */
    public ReceiptHandle {
        if (value < 0) {
            throw new IllegalArgumentException("a receipt handle must not be negative: " + value);
        }
    }

    /** Parses a handle, or returns an empty result if the text cannot be a QuorumMQ handle. */
    public static Optional<ReceiptHandle> parse(String text) {
        if (text.isEmpty() || text.length() > 19 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ReceiptHandle(Long.parseLong(text)));
        } catch (NumberFormatException tooLarge) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
