/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The position at which a search of message traces continues with its next page of results.
 *
 * @param passed how many events of the segment have been examined
 * @param produced when the searched message was produced, which determines the rewinds that affected it; 0 until
 *     the message is found
 */
public record TraceCursor(long segment, long passed, long produced) {
    /** The position before the oldest event. */
    public static final TraceCursor FIRST = new TraceCursor(0, 0, 0);

    private static final Pattern TEXT = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})-([0-9]{1,18})");

    /** Parses the output of {@link #toString}. */
    public static Optional<TraceCursor> parse(String text) {
        var parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new TraceCursor(
                        Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return segment + "-" + passed + "-" + produced;
    }
}
