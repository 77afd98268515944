/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The pattern of a {@code LIKE} comparison. It reads each character of a value once, with one step for every 64
 * characters of the longest run between two {@code %}.
 */
final class LikePattern {
    /** Stands for {@code _}. */
    private static final int ANY = -1;

    private final int[] prefix;
    private final List<Run> middle;

    /** Null if the pattern has no {@code %}. */
    private final int @Nullable [] suffix;

    private LikePattern(List<int[]> runs) {
        var last = runs.size() - 1;
        prefix = runs.get(0);
        middle = runs.subList(Math.min(1, last), last).stream()
                .filter(run -> run.length > 0)
                .map(Run::new)
                .toList();
        suffix = last == 0 ? null : runs.get(last);
    }

    /**
     * Reads the regular expression into which Artemis has translated a pattern. Starting from that, rather than from the
     * selector, keeps Artemis' rules for escapes.
     */
    static LikePattern ofRegex(String regex) {
        var runs = new ArrayList<int[]>();
        var run = IntStream.builder();
        for (var at = "\\A".length(); at < regex.length() - "\\z".length(); ) {
            if (regex.startsWith(".*?", at)) {
                runs.add(run.build().toArray());
                run = IntStream.builder();
                at += ".*?".length();
            } else if (regex.startsWith("\\x", at)) {
                run.add(HexFormat.fromHexDigits(regex, at + 2, at + 4));
                at += 4;
            } else {
                var character = regex.codePointAt(at);
                run.add(character == '.' ? ANY : character);
                at += Character.charCount(character);
            }
        }
        runs.add(run.build().toArray());
        return new LikePattern(runs);
    }

    /** Taking the first occurrence of each run leaves the most room for the others, so no choice is ever revised. */
    boolean matches(String value) {
        var at = endOf(prefix, value, 0);
        if (suffix == null || at < 0) {
            return at == value.length();
        }
        for (var run : middle) {
            at = run.endOfFirst(value, at);
            if (at < 0) {
                return false;
            }
        }
        var start = value.length();
        for (var i = 0; i < suffix.length; i++) {
            if (start <= at) {
                return false;
            }
            start -= Character.charCount(value.codePointBefore(start));
        }
        return endOf(suffix, value, start) >= 0;
    }

    /** Returns the index after the run if the value has it at the given index, and -1 otherwise. */
    private static int endOf(int[] run, String value, int start) {
        var at = start;
        for (var expected : run) {
            if (at == value.length() || (expected != ANY && expected != value.codePointAt(at))) {
                return -1;
            }
            at += Character.charCount(value.codePointAt(at));
        }
        return at;
    }

    /** Finds a run with the Shift-And algorithm: bit i of the state is set if the first i + 1 characters have matched. */
    private static final class Run {
        private final Block[] blocks;
        private final long lastBit;

        Run(int[] characters) {
            blocks = new Block[Math.ceilDiv(characters.length, Long.SIZE)];
            Arrays.setAll(
                    blocks,
                    i -> new Block(Arrays.copyOfRange(
                            characters, i * Long.SIZE, Math.min(characters.length, (i + 1) * Long.SIZE))));
            lastBit = 1L << ((characters.length - 1) % Long.SIZE);
        }

        /** Returns the index after the first occurrence, or -1 if there is none. */
        int endOfFirst(String value, int from) {
            var state = new long[blocks.length];
            for (var at = from; at < value.length(); ) {
                var character = value.codePointAt(at);
                at += Character.charCount(character);
                var carry = 1L;
                for (var i = 0; i < state.length; i++) {
                    var shifted = (state[i] << 1) | carry;
                    carry = state[i] >>> (Long.SIZE - 1);
                    state[i] = shifted == 0 ? 0 : shifted & blocks[i].positionsOf(character);
                }
                if ((state[state.length - 1] & lastBit) != 0) {
                    return at;
                }
            }
            return -1;
        }
    }

    /** Up to 64 characters of a run. */
    private static final class Block {
        private final int[] distinct;
        private final long[] positions;
        private final long wildcards;

        Block(int[] characters) {
            distinct = Arrays.stream(characters).distinct().sorted().toArray();
            positions = new long[distinct.length];
            for (var i = 0; i < characters.length; i++) {
                positions[Arrays.binarySearch(distinct, characters[i])] |= 1L << i;
            }
            wildcards = distinct[0] == ANY ? positions[0] : 0;
        }

        long positionsOf(int character) {
            var index = Arrays.binarySearch(distinct, character);
            return index < 0 ? wildcards : wildcards | positions[index];
        }
    }
}
