/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import io.quorummq.control.protocol.ScheduledBackupStatus.TimeSpan;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.backup.BackupFiles;
import io.quorummq.replication.backup.BackupMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of the scheduled backups, which several nodes and clusters may share.
 *
 * <p>A backup is a subdirectory such as {@code 20260131T020000Z-n1-3f2a9c1e}, named after its start, its node and its
 * cluster. The name ends in {@code .partial} until the backup has been verified. Entries with other names are ignored.
 */
final class BackupDirectory {
    static final String ARCHIVE_PREFIX = "archive-";

    private static final Logger LOG = LoggerFactory.getLogger(BackupDirectory.class);
    private static final String PARTIAL = ".partial";
    private static final int CLUSTER_ID_CHARACTERS = 8;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The age at which the partial backup of another node counts as abandoned. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(7);

    private final Path root;
    private final UUID cluster;
    private final String node;
    private final String clusterSuffix;
    private final Pattern names;

    private record Entry(Path path, Instant started, String node, boolean isPartial) {}

    /** A verified backup. */
    record Stored(Path path, BackupMetadata metadata) {}

    BackupDirectory(Path root, UUID cluster, String node) {
        this.root = root;
        this.cluster = cluster;
        this.node = node.replaceAll("[^\\w.-]", "_");
        clusterSuffix = "-" + cluster.toString().substring(0, CLUSTER_ID_CHARACTERS);
        names = Pattern.compile("(\\d{8}T\\d{6}Z)-([\\w.-]+)" + clusterSuffix + "(" + Pattern.quote(PARTIAL) + ")?");
    }

    Path path() {
        return root;
    }

    /** Returns the directory of this node's log archive. */
    Path archive() {
        return root.resolve(ARCHIVE_PREFIX + node + clusterSuffix);
    }

    /** Returns the verified backups, newest first. */
    List<Stored> backups() throws IOException {
        return verified(Instant.MAX).stream()
                .flatMap(entry ->
                        metadata(entry).filter(this::isOwn).map(found -> new Stored(entry.path(), found)).stream())
                .toList();
    }

    /** Returns the newest verified backup that started no later than the given time. */
    Optional<TimeSpan> newest(Instant startedMax) throws IOException {
        for (var entry : verified(startedMax)) {
            var metadata = metadata(entry).filter(this::isOwn);
            if (metadata.isPresent()) {
                return Optional.of(new TimeSpan(entry.started(), metadata.get().taken()));
            }
        }
        return Optional.empty();
    }

    /** Returns the directory into which to write a backup that starts at the given time. */
    Path partial(Instant started) {
        return root.resolve(name(started) + PARTIAL);
    }

    private String name(Instant started) {
        return TIME.format(started) + "-" + node + clusterSuffix;
    }

    /** Verifies a backup that has been written to {@link #partial}, and returns the path that it has from then on. */
    Path complete(Instant started, BooleanSupplier isCanceled) throws IOException {
        new BackupFiles(partial(started)).verify(isCanceled);
        var path = Files.move(partial(started), root.resolve(name(started)));
        SyncedFiles.syncDirectory(root);
        return path;
    }

    /** Deletes what failed and interrupted backups have left. This node must not be writing one. */
    void deletePartial(Instant now) throws IOException {
        delete(entries().stream()
                .filter(Entry::isPartial)
                .filter(entry -> entry.node().equals(node)
                        || entry.started().plus(ABANDONED_AFTER).isBefore(now))
                .toList());
    }

    /** Applies the retention if there are too many backups, starting from the newest one that is still intact. */
    void deleteSurplus(int keep, Instant startedMax, BooleanSupplier isCanceled) throws IOException {
        var backups = verified(startedMax).stream()
                .filter(entry -> metadata(entry).filter(this::isOwn).isPresent())
                .toList();
        if (backups.size() <= keep) {
            return;
        }
        var intact =
                backups.stream().filter(entry -> isIntact(entry, isCanceled)).findFirst();
        if (intact.isPresent()) {
            deleteOlder(intact.get().path(), keep);
        }
    }

    private static boolean isIntact(Entry entry, BooleanSupplier isCanceled) {
        if (isCanceled.getAsBoolean()) {
            return false;
        }
        try {
            new BackupFiles(entry.path()).verify(isCanceled);
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "Failed to verify backup {}, so it does not replace an older one: {}",
                    entry.path(),
                    e.getMessage());
            return false;
        }
    }

    /**
     * Retains a backup that has just been verified and its {@code keep - 1} predecessors, and deletes the older ones. No
     * newer backup is ever deleted, so nodes that share the directory cannot delete each other's last one.
     */
    void deleteOlder(Path intact, int keep) throws IOException {
        var kept = 1;
        var surplus = new ArrayList<Entry>();
        for (var entry : verified(Instant.MAX)) {
            if (entry.path().compareTo(intact) >= 0) {
                continue;
            }
            var metadata = metadata(entry);
            if (metadata.isPresent() && !isOwn(metadata.get())) {
                continue;
            }
            if (kept >= keep) {
                surplus.add(entry);
            } else if (metadata.isPresent()) {
                kept++;
            }
        }
        delete(surplus);
    }

    private static void delete(List<Entry> entries) throws IOException {
        var failures = new ArrayList<String>();
        for (var entry : entries) {
            try {
                if (new BackupFiles(entry.path()).delete()) {
                    LOG.info("Deleted backup {}", entry.path());
                } else {
                    LOG.info(
                            "Directory {} is not removed, because it has files that are no part of a backup",
                            entry.path());
                }
            } catch (IOException e) {
                failures.add(FileFailure.text(e));
            }
        }
        if (!failures.isEmpty()) {
            throw new IOException(failures.get(0));
        }
    }

    private List<Entry> verified(Instant startedMax) throws IOException {
        return entries().stream()
                .filter(entry -> !entry.isPartial() && !entry.started().isAfter(startedMax))
                .toList();
    }

    /** Returns the backups of this cluster, newest first. */
    private List<Entry> entries() throws IOException {
        try (var paths = Files.list(root)) {
            return paths.sorted(Comparator.reverseOrder())
                    .flatMap(path -> entry(path).stream())
                    .toList();
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private Optional<Entry> entry(Path path) {
        var name = names.matcher(root.relativize(path).toString());
        if (!name.matches() || !Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new Entry(path, Instant.from(TIME.parse(name.group(1))), name.group(2), name.group(3) != null));
        } catch (DateTimeException e) {
            LOG.debug("Ignoring {}, whose name has no valid time", path, e);
            return Optional.empty();
        }
    }

    private static Optional<BackupMetadata> metadata(Entry entry) {
        try {
            return Optional.of(BackupMetadata.read(entry.path()));
        } catch (IOException e) {
            LOG.debug("Failed to read the metadata of backup {}", entry.path(), e);
            return Optional.empty();
        }
    }

    private boolean isOwn(BackupMetadata metadata) {
        return metadata.cluster().equals(cluster);
    }
}
