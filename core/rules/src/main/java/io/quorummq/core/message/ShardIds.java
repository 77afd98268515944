/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

/** Keeps the IDs that the shards of one tenant generate apart, by giving bits 44 to 47 to the shard's number. */
public final class ShardIds {
    private static final int COUNTER_BITS = 44;
    private static final int BLOCK_BITS = 48;
    private static final long SHARD_MASK = (1L << BLOCK_BITS) - (1L << COUNTER_BITS);

    private ShardIds() {}

    /** Returns the first ID of a shard that is split off from one with the given ID counter. */
    public static long afterSplit(long counter, int shard) {
        var first = (long) shard << COUNTER_BITS;
        return counter >> BLOCK_BITS == 0 ? first : (counter & ~SHARD_MASK) | first;
    }

    /** Returns a first ID above the given number. It grows with that number, and leaves the shard half of its counter. */
    public static long above(long number, int shard) {
        var inBlock = number & ((1L << BLOCK_BITS) - 1);
        return number
                - inBlock
                + (1L << BLOCK_BITS)
                + ((long) shard << COUNTER_BITS)
                + (inBlock >> (BLOCK_BITS - COUNTER_BITS + 1));
    }
}
