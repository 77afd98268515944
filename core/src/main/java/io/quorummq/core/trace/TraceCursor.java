/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Where a search goes on.
 *
 * @param passed how many events of that segment were looked at
 * @param produced when the message that is searched for was produced, which tells the rewinds that it took part in; 0 until it is found
 */
public record TraceCursor(long segment, long passed, long produced) {
    /** Before the oldest event. */
    public static final TraceCursor FIRST = new TraceCursor(0, 0, 0);

    private static final Pattern TEXT = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})-([0-9]{1,18})");

    /** What {@link #toString} has written. */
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
