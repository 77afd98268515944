/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.HexFormat;
import java.util.Optional;

/**
 * The header at the start of every benchmark message body. It identifies the run, the producer and the message, and
 * holds the due time on this process's clock.
 *
 * @param due the due time; for a delayed message, the time at which its delay ends
 * @param wallDue the due time of a delayed message in wall-clock milliseconds, or 0 for other messages
 */
record BenchMessageStamp(int run, int producer, long number, long due, long wallDue) {
    /** The size of a stamp, and therefore the minimum body size. */
    static final int BYTES = 2 + 8 + 4 + 12 + 16 + 12;

    private static final String MARK = "QB";
    private static final int DUE_END = 42;
    private static final HexFormat HEX = HexFormat.of();

    boolean isDelayed() {
        return wallDue != 0;
    }

    /** Returns an ASCII body that consists of the stamp and the padding, which is created once per run. */
    String body(String padding) {
        return MARK
                + HEX.toHexDigits(run)
                + HEX.toHexDigits((short) producer)
                + HEX.toHexDigits(number, 12)
                + HEX.toHexDigits(due)
                + HEX.toHexDigits(wallDue, BYTES - DUE_END)
                + padding;
    }

    /** Returns the padding that follows the stamp in a body of the given size. */
    static String padding(int size) {
        return "x".repeat(size - BYTES);
    }

    /** Parses the stamp of a body. Returns an empty result if the body was not created by a benchmark. */
    static Optional<BenchMessageStamp> of(String body) {
        if (body.length() < BYTES || !body.startsWith(MARK)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new BenchMessageStamp(
                    HexFormat.fromHexDigits(body, 2, 10),
                    HexFormat.fromHexDigits(body, 10, 14),
                    HexFormat.fromHexDigitsToLong(body, 14, 26),
                    HexFormat.fromHexDigitsToLong(body, 26, DUE_END),
                    HexFormat.fromHexDigitsToLong(body, DUE_END, BYTES)));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
