/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Makes random choices that favor boundaries.
 *
 * @param repeats whether long values are periodic, which keeps an archive of them small
 */
record Choices(SplittableRandom random, boolean repeats) {
    static final String PLAIN = "abcXYZ019";
    static final String PRINTABLE = PLAIN + " :\\\"'%,=éÿ中\ud83d\ude00";
    static final String UNICODE = PRINTABLE + "\0\n\r\t\u007f\u0080\u07ff\u0800\uffff\udbff\udfff";

    /** Java's strings can also hold an unpaired surrogate. */
    static final String UTF_16 = UNICODE + "\ud83d";

    private static final int TEXT_PERIOD = 251;

    /** Is longer than the window of Deflate, so that clients still cannot compress it. */
    private static final byte[] NOISE = new byte[40_009];

    static {
        new SplittableRandom(0).nextBytes(NOISE);
    }

    Choices(SplittableRandom random) {
        this(random, false);
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean oneIn(int cases) {
        return below(cases) == 0;
    }

    @SafeVarargs
    final <T> T oneOf(T... values) {
        return values[below(values.length)];
    }

    int around(int value) {
        return value + below(5) - 2;
    }

    /** Returns the length of a value, which is sometimes near the largest that one byte can express. */
    int length() {
        return oneIn(12) ? around(254) : oneOf(0, 1, below(12), below(12));
    }

    /**
     * Returns the size of a message. The thresholds are those of string encodings, large messages, AMQP frames, the
     * journal's buffer and the batches of an outbox. Core needs two bytes per character, so text reaches them at half.
     */
    int size() {
        if (below(5) < 3) {
            return length();
        }
        int threshold = oneIn(10)
                ? oneOf(250_880, 501_760, 1 << 20)
                : oneOf(4095, 8191, 32_767, 51_200, 65_535, 102_400, 102_400, 110_000, 131_072);
        return oneIn(2) ? around(threshold) : threshold - 1000 + below(1500);
    }

    /** Returns the bits of a number: 0, 1, the extremes with and without a sign, infinity, or any other. */
    byte[] bits(int width) {
        var bytes = new byte[width];
        if (oneIn(3)) {
            random.nextBytes(bytes);
        } else if (width > 0 && !oneIn(4)) {
            var fill = oneOf(0, 0xff);
            Arrays.fill(bytes, fill.byteValue());
            bytes[oneOf(0, width - 1)] = oneOf(fill, 1, 0x7f, 0x80, 0xff).byteValue();
            if (width >= 4 && bytes[0] != 0 && oneIn(3)) {
                bytes[1] = (byte) (width == 4 ? 0x80 : 0xf0);
            }
        }
        return bytes;
    }

    /** Returns bytes that are either text, which compresses well, or noise. */
    byte[] bytes(int length) {
        if (oneIn(2)) {
            return text(length, UNICODE).getBytes(UTF_8);
        }
        var bytes = new byte[length];
        if (repeats) {
            var start = below(NOISE.length);
            for (var i = 0; i < length; i++) {
                bytes[i] = NOISE[(start + i) % NOISE.length];
            }
        } else {
            random.nextBytes(bytes);
        }
        return bytes;
    }

    /** Returns text that has the given length in UTF-8. */
    String text(int length, String alphabet) {
        if (repeats && length > TEXT_PERIOD) {
            return text(TEXT_PERIOD, alphabet).repeat(length / TEXT_PERIOD) + text(length % TEXT_PERIOD, alphabet);
        }
        var letters = (oneIn(2) ? PLAIN : alphabet).codePoints().toArray();
        var text = new StringBuilder();
        for (var left = length; left > 0; ) {
            var letter = letters[below(letters.length)];
            var bytes = letter < 0x80 ? 1 : letter < 0x800 ? 2 : letter < 0x10000 ? 3 : 4;
            if (bytes <= left) {
                text.appendCodePoint(letter);
                left -= bytes;
            }
        }
        return text.toString();
    }

    /** Returns the name of a property with which core clients describe their encoding, and which others may copy. */
    String reservedName() {
        return oneOf("_AMQ_LARGE_COMPRESSED", "_AMQ_LARGE_SIZE");
    }

    /** Returns a name that differs from those of other positions, and is a Java identifier. */
    String name(int position) {
        return Content.GENERATED + position + "_" + text(below(5), "aZé中");
    }
}
