/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.util.Comparator;
import java.util.List;

/**
 * Counts how often a shard has continued from a state that may lack confirmed writes. The number is the high part of
 * the log index, so no index of the lost history is used again.
 */
public record Generation(int number) implements Comparable<Generation> {
    /** The generation of a cluster that has never been recovered. */
    public static final Generation FIRST = new Generation(0);

    private static final long INDEXES = 1_000_000_000_000L;

    /** Artemis reserves 2^31 IDs at a time, so a generation has room for 32,768 failovers. */
    private static final int STORAGE_ID_BITS = 46;

    private static final int NUMBER_MAX = 100_000;

    public Generation {
        if (number < 0 || number > NUMBER_MAX) {
            throw new IllegalArgumentException("the generation is " + number + "; allowed: 0 to " + NUMBER_MAX);
        }
    }

    /** Returns the generation to which a log index belongs. */
    public static Generation ofIndex(long index) {
        return new Generation((int) (Math.max(0, index) / INDEXES));
    }

    /** Returns the latest of the generations to which the log indexes belong. */
    public static Generation latestOf(List<Long> indexes) {
        return ofIndex(indexes.stream().max(Comparator.naturalOrder()).orElse(0L));
    }

    public Generation next() {
        return new Generation(number + 1);
    }

    /** Returns the position of the state with which a Raft group of this generation begins. */
    public LogPosition start() {
        return new LogPosition(StoredBackup.RESTORED.term(), number * INDEXES + StoredBackup.RESTORED.index());
    }

    /** Returns the lowest ID that an engine may give to a message or a record. */
    public long firstStorageId() {
        return (long) number << STORAGE_ID_BITS;
    }

    public boolean isAfter(Generation other) {
        return number > other.number;
    }

    @Override
    public int compareTo(Generation other) {
        return Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return Integer.toString(number);
    }
}
