/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The entries that follow a reader's position, in an order in which each comes after its dependencies.
 *
 * @param untilMillis the cluster time before which every confirmed write is in this batch or an earlier one, or 0 if
 *     that is unknown
 * @param isComplete whether it includes everything that was committed when it was requested
 * @param bytesBehind the size of the committed entries that follow it
 * @param missing the shards that the reader has to copy, because it lacks them, their logs have been purged, or its
 *     history is unknown
 */
public record LogBatch(
        List<ShippedEntry> entries, long untilMillis, boolean isComplete, long bytesBehind, Set<Integer> missing)
        implements ArchiveRecord {
    /** Stands for the entries of a shard that has no leader. */
    public static final LogBatch UNAVAILABLE = new LogBatch(List.of(), 0, false, 0, Set.of());

    public LogBatch {
        entries = List.copyOf(entries);
        missing = Set.copyOf(missing);
    }

    /** Returns a batch that only reports a shard as missing. */
    public static LogBatch missing(int shard) {
        return new LogBatch(List.of(), 0, false, 0, Set.of(shard));
    }

    /**
     * Merges the batches of single shards. An entry whose dependency is not among them is left out, with the rest of
     * its shard. It was written after the other shard had been read, so the result can still be complete.
     *
     * @param indexes the reader's position
     */
    public static LogBatch merge(List<LogBatch> parts, List<Long> indexes) {
        var reached = new ArrayList<>(indexes);
        var missing = parts.stream().flatMap(part -> part.missing.stream()).collect(Collectors.toSet());
        missing.forEach(shard -> ArchivePosition.set(reached, shard, ArchivePosition.ABSENT));
        var waiting = parts.stream().map(part -> new ArrayDeque<>(part.entries)).toList();
        var merged = new ArrayList<ShippedEntry>();
        for (var before = -1; merged.size() > before; ) {
            before = merged.size();
            for (var entries : waiting) {
                while (!entries.isEmpty() && entries.element().canFollow(reached)) {
                    var next = entries.remove();
                    reached.set(next.shard(), next.index());
                    merged.add(next);
                }
            }
        }
        var omitted = waiting.stream().flatMap(ArrayDeque::stream).toList();
        var untilMillis = LongStream.concat(
                parts.stream().mapToLong(LogBatch::untilMillis),
                omitted.stream().mapToLong(ShippedEntry::millis).filter(millis -> millis > 0));
        return new LogBatch(
                merged,
                untilMillis.min().orElse(0),
                missing.isEmpty() && parts.stream().allMatch(LogBatch::isComplete),
                parts.stream().mapToLong(LogBatch::bytesBehind).sum()
                        + omitted.stream().mapToLong(ShippedEntry::encodedBytes).sum(),
                missing);
    }

    /** Returns whether the batch ends only because of its size, so that the next should be read at once. */
    public boolean isFull() {
        return !isComplete && untilMillis > 0;
    }

    /** Throws {@link IllegalArgumentException} if the entries do not continue from the position. */
    @Override
    public ArchivePosition advance(ArchivePosition before) {
        var indexes = new ArrayList<>(before.indexes());
        for (var entry : entries) {
            var last = ArchivePosition.indexOf(indexes, entry.shard());
            if (last == ArchivePosition.ABSENT || entry.index() != last + 1) {
                throw new IllegalArgumentException(
                        "entry " + entry.index() + " of shard " + entry.shard() + " does not follow entry " + last);
            }
            indexes.set(entry.shard(), entry.index());
        }
        missing.forEach(shard -> ArchivePosition.set(indexes, shard, ArchivePosition.ABSENT));
        // A copied shard depends only on entries that were committed before it was copied.
        var isConsistent = missing.isEmpty() && (before.isConsistent() || isComplete);
        return new ArchivePosition(
                indexes,
                isConsistent,
                isConsistent ? Math.max(before.untilMillis(), untilMillis) : before.untilMillis());
    }

    @Override
    public long latestMillis() {
        return entries.stream().mapToLong(ShippedEntry::millis).reduce(untilMillis, Math::max);
    }

    @Override
    public byte[] encode() {
        var out = ByteBuffer.allocate(3
                + 2 * Long.BYTES
                + missing.size()
                + entries.stream().mapToInt(ShippedEntry::encodedBytes).sum());
        out.put(BATCH).putLong(untilMillis).put((byte) (isComplete ? 1 : 0)).putLong(bytesBehind);
        out.put((byte) missing.size());
        missing.forEach(shard -> out.put(shard.byteValue()));
        entries.forEach(entry -> entry.encodeTo(out));
        return out.array();
    }

    /** Decodes another node's response. */
    public static LogBatch of(ByteBuffer response) throws IOException {
        HistoryDivergedException.throwIfIn(response);
        if (ArchiveRecord.decode(response) instanceof LogBatch batch) {
            return batch;
        }
        throw new IOException("the response is not a batch of log entries");
    }

    static LogBatch decode(ByteBuffer in) {
        var untilMillis = in.getLong();
        var isComplete = in.get() != 0;
        var bytesBehind = in.getLong();
        var missing = new HashSet<Integer>();
        for (int left = in.get(); left > 0; left--) {
            missing.add((int) in.get());
        }
        var entries = new ArrayList<ShippedEntry>();
        while (in.hasRemaining()) {
            entries.add(ShippedEntry.decode(in));
        }
        return new LogBatch(entries, untilMillis, isComplete, bytesBehind, missing);
    }
}
