/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/**
 * Generates and verifies message bodies. A body is derived from the message's name and consists of a checksum, the
 * name, and padding that differs between messages, so that truncated, mixed or partly swapped bodies are detected.
 */
public final class ChecksummedBody {
    private static final HexFormat HEX = HexFormat.of();
    private static final int CHECKSUM_LENGTH = 8;
    private static final char END_OF_NAME = ':';
    private static final int BODY_LENGTH_MAX = 1 << 20;
    private static final String LETTERS = letters();

    private ChecksummedBody() {}

    /** Returns an ASCII body of the given length, or slightly longer if the name requires it. */
    public static String of(String name, int length) {
        if (length > BODY_LENGTH_MAX || name.isEmpty() || name.indexOf(END_OF_NAME) >= 0) {
            throw new IllegalArgumentException("cannot create a body of " + length + " characters for a message named "
                    + name + "; the maximum length is " + BODY_LENGTH_MAX
                    + ", and the name must not be empty or contain '" + END_OF_NAME + "'");
        }
        var padding = Math.max(0, length - CHECKSUM_LENGTH - name.length() - 1);
        var from = Math.floorMod(name.hashCode(), BODY_LENGTH_MAX);
        var rest = name + END_OF_NAME + LETTERS.substring(from, from + padding);
        return checksum(rest) + rest;
    }

    /** Returns the name of the message that has this body, or empty if the body is corrupt. */
    public static Optional<String> name(String body) {
        if (body.length() <= CHECKSUM_LENGTH) {
            return Optional.empty();
        }
        var rest = body.substring(CHECKSUM_LENGTH);
        var end = rest.indexOf(END_OF_NAME);
        return end > 0 && body.startsWith(checksum(rest)) ? Optional.of(rest.substring(0, end)) : Optional.empty();
    }

    private static String checksum(String text) {
        var sum = new CRC32C();
        sum.update(text.getBytes(StandardCharsets.UTF_8));
        return HEX.toHexDigits((int) sum.getValue());
    }

    private static String letters() {
        var random = new SplittableRandom(1);
        var letters = new StringBuilder(2 * BODY_LENGTH_MAX);
        while (letters.length() < 2 * BODY_LENGTH_MAX) {
            letters.append((char) ('a' + random.nextInt(26)));
        }
        return letters.toString();
    }
}
