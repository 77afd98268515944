/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.core.file.FileFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads an archive for a restore. Any of its files may be missing, damaged or half copied. */
final class StoredArchive {
    private static final Logger LOG = LoggerFactory.getLogger(StoredArchive.class);

    private final Path directory;
    private final UUID cluster;
    private final Map<ArchiveSegment, Optional<ArchivePosition>> starts = new HashMap<>();
    private final Map<ShardBase, Optional<String>> baseDefects = new HashMap<>();
    private List<ArchiveSegment> segments = List.of();
    private List<ShardBase> bases = List.of();
    private boolean isOpen;

    /**
     * What a part of an archive holds.
     *
     * @param latestMillis the latest time that any intact record names
     */
    record Inspection(List<String> defects, long latestMillis) {}

    StoredArchive(Path directory, UUID cluster) throws IOException {
        this.directory = directory;
        this.cluster = cluster;
        refresh();
    }

    /** Lists the files, of which an archive that is being written gets more. */
    void refresh() throws IOException {
        try {
            segments = ArchiveSegment.in(directory, cluster);
            bases = ShardBase.in(directory).stream()
                    .map(base -> base.withTimeIn(directory))
                    .toList();
            isOpen = segments.stream().map(ArchiveSegment::openFile).anyMatch(Files::exists);
        } catch (NoSuchFileException e) {
            LOG.debug("The retention has deleted an archive", e);
        }
    }

    /** Returns whether the archive is being written, or its writer has crashed. */
    boolean isOpen() {
        return isOpen;
    }

    /** Returns the cluster of the first segment with an intact beginning, or empty without segments. Fails if none is intact. */
    static Optional<UUID> clusterOf(Path directory) throws IOException {
        IOException failure = null;
        for (var segment : ArchiveSegment.in(directory, new UUID(0, 0))) {
            try {
                var owned = new ArchiveSegment(directory, segment.number(), segment.owner());
                var _ = owned.start();
                return Optional.of(owned.cluster());
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return Optional.empty();
    }

    Path directory() {
        return directory;
    }

    /** Returns the latest time that an intact record names. */
    Instant end() {
        return Instant.ofEpochMilli(inspect(Long.MAX_VALUE, List.of()).latestMillis());
    }

    /** Continues a path to the next consistent state of this archive, however late that is. */
    Optional<RestorePath> resume(RestorePath path) {
        return extend(path, new RestoreTarget(Long.MAX_VALUE), any -> true);
    }

    /** Continues a path toward a target with one uninterrupted period of this archive, if that brings it forward. */
    Optional<RestorePath> extend(RestorePath path, RestoreTarget target) {
        return extend(path, target, target::isReachedBy);
    }

    /** The period must begin by the target's time. */
    private Optional<RestorePath> extend(RestorePath path, RestoreTarget target, Predicate<RestorePath> isFarEnough) {
        // A later segment could begin at the same indexes by chance, in another history.
        var first =
                lastThatBegins(start -> start.untilMillis() <= path.endMillis() && start.isCoveredBy(path.indexes()));
        var extension = new Extension(path, target, isFarEnough);
        // A copy shows the archive's history even if the segment with its record is lost.
        if (bases.stream().anyMatch(base -> extension.cursor.isContradictedBy(base, path.fromMillis()))) {
            return Optional.empty();
        }
        for (var place = first; place < segments.size(); place++) {
            var read = segments.subList(first, place + 1);
            try {
                if (!segments.get(place).read((record, end) -> extension.accept(record, read, end))) {
                    break;
                }
            } catch (IOException e) {
                LOG.debug("Skipping the rest of a segment, which an inspection reports", e);
            }
        }
        return Optional.ofNullable(extension.longest);
    }

    private int lastThatBegins(Predicate<ArchivePosition> condition) {
        var place = segments.size() - 1;
        while (place > 0
                && starts.computeIfAbsent(segments.get(place), StoredArchive::startOf)
                        .filter(condition)
                        .isEmpty()) {
            place--;
        }
        return Math.max(0, place);
    }

    private static Optional<ArchivePosition> startOf(ArchiveSegment segment) {
        try {
            return Optional.of(segment.start());
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    private Optional<String> defectOf(ShardBase base) {
        return baseDefects.computeIfAbsent(base, unverified -> {
            try {
                base.verify(directory);
                return Optional.empty();
            } catch (IOException e) {
                return Optional.of(FileFailure.text(e));
            }
        });
    }

    /**
     * Verifies everything that may hold writes after a time.
     *
     * @param backedUp the indexes up to which the retention may have deleted the copies of shards
     */
    Inspection inspect(long afterMillis, List<Long> backedUp) {
        var defects = new ArrayList<String>();
        var latest = new LongAccumulator(Math::max, 0);
        var tail = segments.subList(lastThatBegins(start -> start.untilMillis() < afterMillis), segments.size());
        var expected = tail.isEmpty() ? 0 : tail.get(0).number();
        for (var segment : tail) {
            if (segment.number() > expected) {
                var more = segment.number() - expected - 1;
                defects.add(new ArchiveSegment(directory, expected, segment.cluster()).closedFile()
                        + (more == 0 ? " is missing" : " and the next " + more + " are missing"));
            }
            expected = segment.number() + 1;
            try {
                segment.read((record, end) -> {
                    latest.accumulate(record.latestMillis());
                    if (record instanceof ShardBase base
                            && (Files.exists(base.directoryIn(directory))
                                    || base.index() > ArchivePosition.indexOf(backedUp, base.shard()))) {
                        defectOf(base).ifPresent(defects::add);
                    }
                    return true;
                });
            } catch (IOException e) {
                defects.add(FileFailure.text(e));
            }
        }
        return new Inspection(defects, latest.get());
    }

    private final class Extension {
        private final Predicate<RestorePath> isFarEnough;
        private final long fromMax;
        private final ReplayCursor cursor;
        private RestorePath path;
        private long fromMillis;
        private boolean hasJoined;
        private boolean isInterrupted;
        private @Nullable RestorePath longest;

        Extension(RestorePath path, RestoreTarget target, Predicate<RestorePath> isFarEnough) {
            this.path = path;
            this.isFarEnough = isFarEnough;
            this.fromMax = target.millis();
            cursor = new ReplayCursor(
                    path.indexes(),
                    path.lastWrites(),
                    base -> target.includes(base) && defectOf(base).isEmpty());
            fromMillis = path.fromMillis();
        }

        /** Returns whether to read on. */
        boolean accept(ArchiveRecord record, List<ArchiveSegment> read, int end) {
            if (cursor.isContradictedBy(record, path.fromMillis())) {
                return false;
            }
            cursor.accept(record);
            var position = cursor.position();
            if (!cursor.isConsistent()) {
                isInterrupted = true;
                return longest == null && canResume(position);
            }
            if (!hasJoined && record instanceof ArchivePosition && position.untilMillis() > path.endMillis()) {
                path = path.assuming(
                        directory + " has no records from " + Instant.ofEpochMilli(path.endMillis()) + " to "
                                + Instant.ofEpochMilli(position.untilMillis())
                                + ". Its log indexes show an idle cluster."
                                + " If the cluster returned to an earlier disk in that period instead, restore the period's start");
            }
            hasJoined = true;
            var hasMoved = !cursor.isAt(path.indexes());
            if (isInterrupted && hasMoved) {
                fromMillis = Math.max(fromMillis, cursor.latestMillis());
            }
            isInterrupted = false;
            if (fromMillis > fromMax) {
                return false;
            }
            var gainMillis = position.untilMillis() - path.completeMillis();
            if (cursor.isAt(position.indexes()) && (gainMillis > 0 || (gainMillis == 0 && hasMoved))) {
                longest = path.then(cursor.replay(read, end), cursor.lastWrites(), fromMillis);
            }
            return longest == null || !isFarEnough.test(longest);
        }

        /** Only a later copy helps a shard that has missed entries. */
        private boolean canResume(ArchivePosition position) {
            var indexes = position.indexes();
            return IntStream.range(0, indexes.size())
                    .allMatch(shard -> indexes.get(shard) <= cursor.indexOf(shard)
                            || bases.stream()
                                    .anyMatch(base -> base.shard() == shard && base.index() > cursor.indexOf(shard)));
        }
    }
}
