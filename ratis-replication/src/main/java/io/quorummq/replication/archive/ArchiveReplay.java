/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.core.file.FileFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The part of an archive that brings a given state forward to a consistent one. Planning reads and verifies all of it,
 * so nothing is applied from an archive that turns out to be corrupt.
 *
 * @param endOffset where the last record ends in the last of the segments
 * @param bases the copies that replace the files of their shards before any entry is applied
 */
record ArchiveReplay(List<ArchiveSegment> segments, int endOffset, ArchivePosition end, Map<Integer, ShardBase> bases) {

    /**
     * Plans the replay up to the last consistent state.
     *
     * @param state the index of each shard to start from
     * @return empty if the archive leads to no consistent state
     */
    static Optional<ArchiveReplay> plan(Path directory, UUID cluster, List<Long> state) throws IOException {
        var all = ArchiveSegment.in(directory, cluster);
        var segments = all.subList(firstNeeded(all, state), all.size());
        var cursor = new ReplayCursor(state, List.of(), any -> true);
        var last = new AtomicReference<ArchiveReplay>();
        for (var count = 1; count <= segments.size(); count++) {
            var read = segments.subList(0, count);
            segments.get(count - 1).read((record, end) -> {
                cursor.accept(record);
                if (cursor.isConsistent()) {
                    last.set(cursor.replay(read, end));
                }
                return true;
            });
        }
        return Optional.ofNullable(last.get());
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
        return segments.getLast();
    }

    /**
     * Passes on the entries that follow a state, in order. The rest of a damaged segment is skipped, unless it is needed.
     *
     * @param state the index of each shard, after the {@link #bases} have replaced theirs
     * @return the indexes afterward
     */
    List<Long> forEachEntry(List<Long> state, Consumer<ShippedEntry> action) throws IOException {
        var reached = new ArrayList<>(state);
        var failure = read(entry -> {
            if (entry.index() == reached.get(entry.shard()) + 1) {
                action.accept(entry);
                reached.set(entry.shard(), entry.index());
            }
        });
        if (!end.isCoveredBy(reached)) {
            throw new IOException(
                    "failed to replay " + lastSegment().directory() + ": " + failure.orElse("a segment has changed"));
        }
        return reached;
    }

    /** Passes on all entries that can be read, and returns the last defect. */
    Optional<String> read(Consumer<ShippedEntry> action) {
        Optional<String> defect = Optional.empty();
        for (var segment : segments) {
            try {
                segment.read((record, offset) -> {
                    if (record instanceof LogBatch batch) {
                        batch.entries().forEach(action);
                    }
                    return !segment.equals(lastSegment()) || offset < endOffset;
                });
            } catch (IOException e) {
                defect = Optional.of(FileFailure.text(e));
            }
        }
        return defect;
    }
}
