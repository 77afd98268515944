/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.core.file.FileFailure;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.backup.BackupFiles;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.replication.backup.ScheduledBackup;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the times that the backups and archives of one cluster can restore, and says which data they cannot. */
public final class RestorePoints {
    /** The shards of a running cluster are read at slightly different moments. */
    private static final long SKEW_MILLIS_MAX = 2000;

    /** Longer than the pause between two records of an archive that is being written. */
    private static final Duration WRITER_WAIT = Duration.ofSeconds(3);

    private static final RestoreTarget END = new RestoreTarget(Long.MAX_VALUE);

    private final UUID cluster;
    private final List<StoredArchive> archives;
    private final NavigableMap<Path, BackupMetadata> backups;
    private final Map<Path, Optional<RestorePath>> verified = new HashMap<>();
    private final Set<String> defects;
    private final List<String> remarks;
    private final Poller.Sleeper sleeper;

    /** Times that can be restored, including both ends. */
    public record Period(Instant from, Instant until) {}

    /**
     * The result of reading all files.
     *
     * @param problems the files that are missing or damaged, and the data that no period includes
     * @param remarks the intact data that a restore of the latest state does not use
     */
    public record Coverage(List<Period> periods, List<String> problems, List<String> remarks) {}

    RestorePoints(
            UUID cluster,
            List<StoredArchive> archives,
            NavigableMap<Path, BackupMetadata> backups,
            Collection<String> defects,
            List<String> remarks,
            Poller.Sleeper sleeper) {
        this.sleeper = sleeper;
        this.remarks = remarks;
        this.cluster = cluster;
        this.archives = archives;
        this.backups = backups;
        this.defects = new LinkedHashSet<>(defects);
    }

    /** Returns whether an archive continues a scheduled backup, which it does not if that is of another history. */
    public static boolean continues(Path archive, Path backup) throws IOException {
        var metadata = BackupMetadata.read(backup);
        return new StoredArchive(archive, metadata.cluster())
                .resume(startAt(backup, metadata))
                .isPresent();
    }

    private static RestorePath startAt(Path backup, BackupMetadata metadata) throws IOException {
        var started = ScheduledBackup.at(backup).orElseThrow().started();
        return new RestorePath(
                Optional.of(backup),
                List.of(),
                metadata.indexes(),
                new BackupFiles(backup).lastWrites(),
                metadata.taken().toEpochMilli(),
                started.toEpochMilli(),
                List.of());
    }

    /**
     * Plans the restore of a time, or fails with the nearest times that can be restored.
     *
     * @param indexes those of another restore whose state is to be repeated exactly, or empty
     */
    public PointInTimeRestore at(Instant time, List<Long> indexes) throws IOException {
        if (archives.stream()
                .anyMatch(archive -> Duration.between(archive.end(), time).abs().compareTo(WRITER_WAIT) < 0)) {
            awaitWriters();
        }
        var millis = time.toEpochMilli();
        var target = new RestoreTarget(millis);
        var path = bestPath(target);
        if (path.isPresent() && path.get().endMillis() >= millis) {
            return indexes.isEmpty()
                    ? new PointInTimeRestore(cluster, path.get(), target, warnings(path.get(), millis, List.of()))
                    : exactly(new RestoreTarget(millis, indexes), path.get());
        }
        var next = nextStart(path.orElse(RestorePath.NOTHING), millis);
        var reason = path.map(found -> Instant.ofEpochMilli(found.endMillis()))
                .map(end -> next.map(
                                from -> "there is no consistent state between " + end + " and " + from
                                        + ", because that time is beyond the retention, a file is missing or a shard was being copied")
                        .orElse("the restorable data ends at " + end))
                .orElse("there is no backup from before that time"
                        + next.map(from -> "; the oldest is from " + from).orElse(""));
        throw failure(
                reason,
                path.map(this::leftOut).orElse(List.of()).stream()
                        .filter(any -> next.isEmpty())
                        .toList());
    }

    /** Plans the restore of given indexes, and warns of what they lack compared with the path to their time. */
    private PointInTimeRestore exactly(RestoreTarget target, RestorePath toTime) throws IOException {
        var path = bestPath(target);
        if (path.filter(target::isReachedBy).isEmpty()) {
            throw failure(
                    target.mismatch(path.map(found ->
                                    "lead to " + found.indexes() + " at " + Instant.ofEpochMilli(found.endMillis()))
                            .orElse("have no state with so few shards or entries")),
                    List.of());
        }
        var replays = Stream.concat(toTime.replays().stream(), path.get().replays().stream());
        var warnings =
                new LinkedHashSet<>(warnings(toTime, target.millis(), path.get().assumptions()));
        warnings.addAll(target.omissionsIn(replays.distinct().toList()));
        return new PointInTimeRestore(cluster, path.get(), target, List.copyOf(warnings));
    }

    /** Plans the restore of the newest consistent state, with a warning for whatever later data it leaves out. */
    public PointInTimeRestore latest() throws IOException {
        var path = bestPath(END)
                .orElseThrow(() -> failure(
                        "no backup is intact, and no archive has a copy of all shards", leftOut(RestorePath.NOTHING)));
        var warnings = new ArrayList<>(leftOut(path));
        warnings.addAll(remarks);
        backups.forEach((backup, metadata) -> {
            if (!isScheduled(backup, metadata) && metadata.taken().toEpochMilli() > path.endMillis()) {
                warnings.add(backup + " was taken later, at " + metadata.taken()
                        + ", but is no scheduled backup of this cluster: restore it without --until");
            }
        });
        awaitWriters();
        var target = new RestoreTarget(path.endMillis());
        var waited = bestPath(target)
                .filter(same -> same.endMillis() >= path.endMillis())
                .orElse(path);
        return new PointInTimeRestore(cluster, waited, target, warnings(waited, target.millis(), warnings));
    }

    /** Verifies all files, and lists the periods that they cover. */
    public Coverage coverage() {
        var periods = new TreeMap<Long, Long>();
        var newest = RestorePath.NOTHING;
        var starts = new ArrayList<RestorePath>();
        scheduled().keySet().forEach(backup -> intact(backup).ifPresent(starts::add));
        archives.forEach(archive -> archive.resume(RestorePath.NOTHING).ifPresent(starts::add));
        for (var start : starts) {
            var isCovered = periods.headMap(start.fromMillis(), true).values().stream()
                    .anyMatch(until -> until > start.endMillis());
            for (var path = isCovered ? null : start;
                    path != null;
                    path = step(path, END).orElse(null)) {
                periods.merge(path.fromMillis(), path.endMillis(), Math::max);
                newest = path.endMillis() > newest.endMillis() ? path : newest;
            }
        }
        archives.forEach(
                archive -> defects.addAll(archive.inspect(0, backedUpIndexes()).defects()));
        backups.keySet().stream()
                .filter(backup -> ScheduledBackup.at(backup).isEmpty())
                .forEach(this::verifyManual);
        return new Coverage(merged(periods), withDefects(leftOut(newest)), remarks);
    }

    private void verifyManual(Path backup) {
        try {
            var _ = new BackupFiles(backup).verify(() -> false);
        } catch (IOException e) {
            defects.add(FileFailure.text(e));
        }
    }

    private static List<Period> merged(SortedMap<Long, Long> periods) {
        var merged = new TreeMap<Long, Long>();
        periods.forEach((from, until) -> {
            var last = merged.lastEntry();
            merged.merge(last != null && from <= last.getValue() + 1 ? last.getKey() : from, until, Math::max);
        });
        return merged.entrySet().stream()
                .map(period ->
                        new Period(Instant.ofEpochMilli(period.getKey()), Instant.ofEpochMilli(period.getValue())))
                .toList();
    }

    /** Other backups are no start for an archive, because they may have skipped a shard. */
    private NavigableMap<Path, BackupMetadata> scheduled() {
        var scheduled = new TreeMap<>(backups);
        scheduled.entrySet().removeIf(backup -> !isScheduled(backup.getKey(), backup.getValue()));
        return scheduled;
    }

    private boolean isScheduled(Path backup, BackupMetadata metadata) {
        return metadata.cluster().equals(cluster) && ScheduledBackup.at(backup).isPresent();
    }

    private List<Long> backedUpIndexes() {
        return Optional.ofNullable(scheduled().lastEntry())
                .map(newest -> newest.getValue().indexes())
                .orElse(List.of());
    }

    private Optional<RestorePath> intact(Path backup) {
        return verified.computeIfAbsent(backup, same -> {
            try {
                return Optional.of(startAt(backup, new BackupFiles(backup).verify(() -> false)));
            } catch (IOException e) {
                defects.add(FileFailure.text(e));
                return Optional.empty();
            }
        });
    }

    /** Returns the path that comes closest to a target, from an intact backup before it or from an archive's own copies. */
    private Optional<RestorePath> bestPath(RestoreTarget target) {
        var millis = target.millis();
        var closeness = Comparator.comparing(target::isReachedBy)
                .thenComparingLong(path -> Math.min(path.endMillis(), millis))
                .thenComparingLong(RestorePath::completeMillis);
        var earlier = scheduled().descendingMap().entrySet().stream()
                .filter(backup -> backup.getValue().taken().toEpochMilli() <= millis
                        && target.canStartFrom(backup.getValue().indexes()))
                .map(Map.Entry::getKey)
                .iterator();
        Optional<RestorePath> best = Optional.empty();
        while (best.isEmpty() && earlier.hasNext()) {
            best = intact(earlier.next()).map(start -> follow(start, target));
        }
        for (var archive : archives) {
            if (best.filter(target::isReachedBy).isEmpty()) {
                var alone = archive.extend(RestorePath.NOTHING, target).map(start -> follow(start, target));
                best = Stream.concat(best.stream(), alone.stream()).max(closeness);
            }
        }
        // The newest backup may be of a history that the cluster has left.
        while (earlier.hasNext()
                && best.filter(path -> fallsShort(path, millis)).isPresent()) {
            var backup = earlier.next();
            var known = best.get();
            best = unverified(backup)
                    .map(start -> follow(start, target))
                    .filter(path ->
                            closeness.compare(path, known) > 0 && intact(backup).isPresent())
                    .or(() -> Optional.of(known));
        }
        return best;
    }

    private boolean fallsShort(RestorePath path, long millis) {
        return path.endMillis() < millis && !leftOut(path).isEmpty();
    }

    private Optional<RestorePath> unverified(Path backup) {
        try {
            return Optional.of(startAt(backup, Objects.requireNonNull(backups.get(backup))));
        } catch (IOException damaged) {
            return intact(backup);
        }
    }

    private RestorePath follow(RestorePath start, RestoreTarget target) {
        var path = start;
        while (!target.isReachedBy(path)) {
            var next = step(path, target);
            if (next.isEmpty()) {
                break;
            }
            path = next.get();
        }
        return path;
    }

    /** Continues with any archive that does so without a gap, or else with the one whose gap ends first. */
    private Optional<RestorePath> step(RestorePath path, RestoreTarget target) {
        var afterGaps = new ArrayList<RestorePath>();
        for (var archive : archives) {
            var next = archive.extend(path, target);
            if (next.isPresent() && next.get().fromMillis() == path.fromMillis()) {
                return next;
            }
            next.ifPresent(afterGaps::add);
        }
        return afterGaps.stream().min(Comparator.comparingLong(RestorePath::fromMillis));
    }

    private Optional<Instant> nextStart(RestorePath path, long afterMillis) {
        var resumed = Stream.of(path, RestorePath.NOTHING)
                .flatMap(start -> archives.stream().flatMap(archive -> archive.resume(start).stream()))
                .map(RestorePath::fromMillis);
        return Stream.concat(
                        resumed,
                        scheduled().values().stream()
                                .map(backup -> backup.taken().toEpochMilli()))
                .filter(millis -> millis > afterMillis)
                .min(Comparator.naturalOrder())
                .map(Instant::ofEpochMilli);
    }

    /** Describes the data after a path, and records the defects in it. An archive that is being written continues the path. */
    private List<String> leftOut(RestorePath path) {
        var notes = new ArrayList<String>();
        for (var archive : archives) {
            var tail = archive.inspect(path.completeMillis(), backedUpIndexes());
            defects.addAll(tail.defects());
            if (tail.latestMillis() > path.endMillis() && archive.resume(path).isEmpty()) {
                notes.add(archive.directory() + " has later data, up to " + Instant.ofEpochMilli(tail.latestMillis())
                        + ", which is left out, because "
                        + (tail.defects().isEmpty()
                                ? "a backup, a segment or the copy of a shard before it is missing or incomplete"
                                : tail.defects().get(0)));
            }
        }
        return notes;
    }

    /**
     * Lets the archives that are being written pass their present end. Until then they can receive earlier writes, which
     * a later restore of the same time would include.
     */
    private void awaitWriters() throws IOException {
        if (archives.stream().noneMatch(StoredArchive::isOpen)) {
            return;
        }
        try {
            sleeper.sleep(WRITER_WAIT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the archive");
        }
        for (var archive : archives) {
            archive.refresh();
        }
    }

    private List<String> warnings(RestorePath path, long millis, List<String> notes) {
        var warnings = new ArrayList<>(withDefects(notes));
        warnings.addAll(path.assumptions());
        var certain = path.completeMillis() + SKEW_MILLIS_MAX;
        if (millis > certain) {
            var silent = IntStream.range(0, path.indexes().size())
                    .filter(shard -> path.lastWrites().get(shard) <= certain)
                    .mapToObj(shard -> "shard " + shard)
                    .collect(Collectors.joining(", "));
            warnings.add("writes after " + Instant.ofEpochMilli(path.completeMillis()) + " may be missing"
                    + (silent.isEmpty() ? "" : " from " + silent)
                    + (path.replays().isEmpty()
                            ? ", because the backup began then and no archive continues it"
                            : ", because the archive could not read all shards after that"));
        }
        return warnings;
    }

    private List<String> withDefects(List<String> notes) {
        return Stream.concat(defects.stream(), notes.stream()).toList();
    }

    private IOException failure(String reason, List<String> notes) {
        return new IOException(
                reason + withDefects(notes).stream().map(note -> "; " + note).collect(Collectors.joining())
                        + ". 'quorummq backup --verify' lists the periods that can be restored");
    }
}
