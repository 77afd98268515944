/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.replication.backup.BackupMetadata;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * How far an archive has come. Each segment begins with this record.
 *
 * @param indexes the index of the last entry of each shard, or {@link #ABSENT} for one that has to be copied
 * @param isConsistent whether these entries form a state that a simultaneous crash of all shards could have left
 * @param untilMillis the cluster time before which every confirmed write is in the last consistent state, or 0 if
 *     there has been none
 */
public record ArchivePosition(List<Long> indexes, boolean isConsistent, long untilMillis) implements ArchiveRecord {
    public static final long ABSENT = -1;

    /** The position of an archive that has nothing to start from. */
    public static final ArchivePosition EMPTY = new ArchivePosition(List.of(), false, 0);

    public ArchivePosition {
        indexes = List.copyOf(indexes);
    }

    /** Returns the position of an archive that continues a backup. */
    public static ArchivePosition after(BackupMetadata backup) {
        return new ArchivePosition(backup.indexes(), true, 0);
    }

    /** Returns the shards that have to be copied. */
    public List<Integer> absentShards() {
        return IntStream.range(0, indexes.size())
                .filter(shard -> indexes.get(shard) == ABSENT)
                .boxed()
                .toList();
    }

    /** Returns whether a state with the given indexes needs nothing that comes before this position. */
    boolean isCoveredBy(List<Long> state) {
        return IntStream.range(0, indexes.size())
                .allMatch(shard -> indexes.get(shard) != ABSENT && indexes.get(shard) <= indexOf(state, shard));
    }

    static long indexOf(List<Long> indexes, int shard) {
        return shard < indexes.size() ? indexes.get(shard) : ABSENT;
    }

    /** Sets the index of a shard in a mutable list, which grows as necessary. */
    static void set(List<Long> indexes, int shard, long index) {
        while (indexes.size() <= shard) {
            indexes.add(ABSENT);
        }
        indexes.set(shard, index);
    }

    @Override
    public ArchivePosition advance(ArchivePosition before) {
        return this;
    }

    @Override
    public long latestMillis() {
        return untilMillis;
    }

    @Override
    public byte[] encode() {
        var out = ByteBuffer.allocate(2 + (1 + indexes.size()) * Long.BYTES);
        out.put(POSITION).put((byte) (isConsistent ? 1 : 0)).putLong(untilMillis);
        indexes.forEach(out::putLong);
        return out.array();
    }

    static ArchivePosition decode(ByteBuffer in) {
        var isConsistent = in.get() != 0;
        var untilMillis = in.getLong();
        var indexes = new ArrayList<Long>();
        while (in.hasRemaining()) {
            indexes.add(in.getLong());
        }
        return new ArchivePosition(indexes, isConsistent, untilMillis);
    }
}
