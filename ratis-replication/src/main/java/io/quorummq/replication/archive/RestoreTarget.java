/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Where a restore stops. A time alone does not identify a state, because a write that was in flight at that time is in
 * some copies of the log and not in others.
 *
 * @param indexes the last entry of each shard, or empty for all entries up to the time
 */
record RestoreTarget(long millis, List<Long> indexes) {
    RestoreTarget {
        indexes = List.copyOf(indexes);
    }

    RestoreTarget(long millis) {
        this(millis, List.of());
    }

    /** Returns whether a path needs no further records. */
    boolean isReachedBy(RestorePath path) {
        return indexes.isEmpty()
                ? path.completeMillis() >= millis
                : path.endMillis() >= millis && isAtMost(indexes, path.indexes());
    }

    /** Returns whether a copy with these indexes has no entry beyond the target. */
    boolean canStartFrom(List<Long> copy) {
        return indexes.isEmpty() || isAtMost(copy, indexes);
    }

    boolean includes(ShippedEntry entry) {
        return entry.millis() <= millis
                && (indexes.isEmpty() || entry.index() <= ArchivePosition.indexOf(indexes, entry.shard()));
    }

    boolean includes(ShardBase copy) {
        return indexes.isEmpty() || copy.index() <= ArchivePosition.indexOf(indexes, copy.shard());
    }

    /** Describes the writes up to the time that the indexes exclude. */
    List<String> omissionsIn(List<ArchiveReplay> replays) {
        var firstMillis = new TreeMap<Integer, Long>();
        for (var replay : replays) {
            replay.read(entry -> {
                if (entry.millis() > 0 && entry.millis() <= millis && !includes(entry)) {
                    firstMillis.merge(entry.shard(), entry.millis(), Math::min);
                }
            });
        }
        return firstMillis.entrySet().stream()
                .map(first -> "the indexes leave out the writes of shard " + first.getKey() + " from "
                        + Instant.ofEpochMilli(first.getValue())
                        + " on. If those were confirmed, restore the first node again without --indexes")
                .toList();
    }

    /** Describes that the indexes cannot be restored, given what the files do instead. */
    String mismatch(String finding) {
        return "the indexes " + indexes + " were requested, but the files " + finding
                + ". Use the time and the indexes that the first node's restore printed, and the directory that it read";
    }

    private static boolean isAtMost(List<Long> lower, List<Long> upper) {
        return IntStream.range(0, lower.size())
                .allMatch(shard -> lower.get(shard) <= ArchivePosition.indexOf(upper, shard));
    }
}
