/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.time.Duration;
import java.time.Instant;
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

    /** Artemis reserves 2^31 IDs at a time. Even without the clock, a generation leaves each shard room for 1,024 failovers. */
    private static final int STORAGE_ID_BITS = 46;

    /** The clock outruns any engine, and IDs remain exact in JavaScript until about 2040. */
    private static final int ID_BITS_PER_MILLISECOND = 14;

    private static final Instant ID_EPOCH = Instant.parse("2026-01-01T00:00:00Z");

    /** Stored names have room for 18 digits, however far a clock is ahead. */
    private static final long ID_MILLIS_MAX = Duration.ofDays(500 * 365).toMillis();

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

    /**
     * Returns the number above which messages and records get their IDs. It depends on when the generation began, because a
     * copy cannot know which generations its lost history or other copies have reached.
     */
    public long storageIdFloor(Instant begun) {
        var millis = Math.clamp(begun.toEpochMilli() - ID_EPOCH.toEpochMilli(), 0, ID_MILLIS_MAX);
        return ((long) number << STORAGE_ID_BITS) + (millis << ID_BITS_PER_MILLISECOND);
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
