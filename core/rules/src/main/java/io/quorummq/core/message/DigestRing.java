/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import java.util.OptionalLong;

/**
 * A first-in, first-out table from digests to message IDs that takes 28 bytes for each slot. The entries of a hash
 * bucket are linked from the newest to the oldest, so removing the oldest entry changes no link. Not thread-safe.
 */
public final class DigestRing {
    /** The memory for one entry, given that half of the slots are free after the ring has grown. */
    public static final int ENTRY_BYTES = 56;

    private static final int SLOTS_MIN = 16;

    private long[] highs = new long[SLOTS_MIN];
    private int[] lows = new int[SLOTS_MIN];
    private long[] ids = new long[SLOTS_MIN];
    /** For each slot, the distance to the previous entry of its bucket, or 0. */
    private int[] steps = new int[SLOTS_MIN];
    /** For each bucket, the position of its newest entry. A stale one leads into another bucket at worst. */
    private int[] newest = new int[SLOTS_MIN];
    /** The position of the oldest entry. Positions overflow, and their low bits are the slot. */
    private int first;

    private int size;

    /** 96 bits of a cryptographic hash, which are too many for two of them to be equal by chance. */
    public record Digest(long high, int low) {}

    public int size() {
        return size;
    }

    /** Returns the ID of the newest entry with this digest. */
    public OptionalLong find(Digest digest) {
        var position = newest[slot((int) digest.high())];
        while (contains(position)) {
            var slot = slot(position);
            if (highs[slot] == digest.high() && lows[slot] == digest.low()) {
                return OptionalLong.of(ids[slot]);
            }
            position = steps[slot] == 0 ? first - 1 : position - steps[slot];
        }
        return OptionalLong.empty();
    }

    public void add(Digest digest, long id) {
        if (size == ids.length) {
            resize(2 * size);
        }
        append(digest.high(), digest.low(), id);
    }

    public void removeOldest(int count) {
        first += count;
        size -= count;
        if (ids.length > SLOTS_MIN && size < ids.length / 4) {
            resize(Math.max(SLOTS_MIN, 4 * Integer.highestOneBit(size)));
        }
    }

    private void append(long high, int low, long id) {
        var position = first + size;
        var slot = slot(position);
        var bucket = slot((int) high);
        highs[slot] = high;
        lows[slot] = low;
        ids[slot] = id;
        steps[slot] = contains(newest[bucket]) ? position - newest[bucket] : 0;
        newest[bucket] = position;
        size++;
    }

    private void resize(int slots) {
        var oldHighs = highs;
        var oldLows = lows;
        var oldIds = ids;
        var count = size;
        highs = new long[slots];
        lows = new int[slots];
        ids = new long[slots];
        steps = new int[slots];
        newest = new int[slots];
        size = 0;
        for (var i = 0; i < count; i++) {
            var old = (first + i) & (oldIds.length - 1);
            append(oldHighs[old], oldLows[old], oldIds[old]);
        }
    }

    private boolean contains(int position) {
        return Integer.compareUnsigned(position - first, size) < 0;
    }

    private int slot(int number) {
        return number & (ids.length - 1);
    }
}
