/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of an archive that brings a given state forward to a consistent one. Planning reads and verifies all of it,
 * so nothing is applied from an archive that turns out to be corrupt.
 *
 * @param endOffset where the last record ends in the last of the segments
 * @param bases the copies that replace the files of their shards before any entry is applied
 * @param gapMillis the time up to which the archive was consistent before it was last interrupted
 * @param earliestMillis the earliest time at which the replay may stop, because the archive was interrupted until then
 */
record ArchiveReplay(
        List<ArchiveSegment> segments,
        int endOffset,
        ArchivePosition end,
        Map<Integer, ShardBase> bases,
        long gapMillis,
        long earliestMillis) {

    /**
     * Plans the replay up to the first consistent state that includes a time, or else up to the last one.
     *
     * @param state the index of each shard to start from
     * @return empty if the archive leads to no consistent state
     */
    static Optional<ArchiveReplay> plan(Path directory, UUID cluster, List<Long> state, long untilMillis)
            throws IOException {
        var all = ArchiveSegment.in(directory, cluster);
        var segments = all.subList(firstNeeded(all, state), all.size());
        var planner = new Planner(state);
        for (var count = 1; count <= segments.size(); count++) {
            var read = segments.subList(0, count);
            if (!segments.get(count - 1).read((record, end) -> planner.accept(record, read, end) < untilMillis)) {
                break;
            }
        }
        return Optional.ofNullable(planner.best);
    }

    /** Returns the place in the list of the first segment that a state needs. */
    static int firstNeeded(List<ArchiveSegment> segments, List<Long> state) throws IOException {
        for (var place = segments.size() - 1; place > 0; place--) {
            if (segments.get(place).start().isCoveredBy(state)) {
                return place;
            }
        }
        return 0;
    }

    ArchiveSegment lastSegment() {
        return segments.get(segments.size() - 1);
    }

    /**
     * Passes on the entries that follow a state, in order. A shard stops at its first entry that was written after the
     * given time, or that depends on such an entry.
     *
     * @param state the index of each shard, after the {@link #bases} have replaced theirs
     */
    void forEachEntry(List<Long> state, long untilMillis, Consumer<ShippedEntry> action) throws IOException {
        var reached = new ArrayList<>(state);
        var stopped = new HashSet<Integer>();
        for (var segment : segments) {
            segment.read((record, offset) -> {
                for (var entry : record instanceof LogBatch batch ? batch.entries() : List.<ShippedEntry>of()) {
                    if (entry.index() != reached.get(entry.shard()) + 1) {
                        continue;
                    }
                    if (entry.millis() > untilMillis || dependsOn(entry, stopped, reached)) {
                        stopped.add(entry.shard());
                    } else {
                        action.accept(entry);
                        reached.set(entry.shard(), entry.index());
                    }
                }
                return !segment.equals(lastSegment()) || offset < endOffset;
            });
        }
    }

    private static boolean dependsOn(ShippedEntry entry, Set<Integer> stopped, List<Long> reached) {
        return stopped.stream().anyMatch(shard -> entry.dependencies().getOrDefault(shard, -1L) > reached.get(shard));
    }

    /** Follows the records, and remembers the last one after which the state would be consistent. */
    private static final class Planner {
        private final List<Long> reached;
        private final Map<Integer, ShardBase> bases = new HashMap<>();
        private ArchivePosition position = ArchivePosition.EMPTY;
        private @Nullable ArchiveReplay best;
        private boolean isInterrupted;
        private long latestMillis;

        Planner(List<Long> state) {
            reached = new ArrayList<>(state);
        }

        /** Returns the time that the best replay so far reaches. */
        long accept(ArchiveRecord record, List<ArchiveSegment> segments, int end) {
            position = record.advance(position);
            if (record instanceof ShardBase base && base.index() > ArchivePosition.indexOf(reached, base.shard())) {
                bases.put(base.shard(), base);
                ArchivePosition.set(reached, base.shard(), base.index());
                latestMillis = Math.max(latestMillis, base.millis());
            } else if (record instanceof LogBatch batch) {
                batch.entries().forEach(this::accept);
            }
            if (position.isConsistent() && position.isCoveredBy(reached)) {
                var before = best;
                best = new ArchiveReplay(
                        segments,
                        end,
                        position,
                        Map.copyOf(bases),
                        before == null ? 0 : isInterrupted ? before.end.untilMillis() : before.gapMillis,
                        isInterrupted ? latestMillis : before == null ? 0 : before.earliestMillis);
                isInterrupted = false;
            } else {
                isInterrupted = true;
            }
            return best == null ? Long.MIN_VALUE : best.end.untilMillis();
        }

        private void accept(ShippedEntry entry) {
            var last = ArchivePosition.indexOf(reached, entry.shard());
            if (last != ArchivePosition.ABSENT && entry.index() == last + 1) {
                reached.set(entry.shard(), entry.index());
                latestMillis = Math.max(latestMillis, entry.millis());
            }
        }
    }
}
