/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import io.quorummq.control.protocol.ScheduledBackupStatus.TimeSpan;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.archive.BackupCatalog;
import io.quorummq.replication.backup.BackupFiles;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.replication.backup.ScheduledBackup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of the scheduled backups, which several nodes and clusters may share.
 *
 * <p>Entries that are neither a {@link ScheduledBackup} nor an archive of this cluster are ignored.
 */
final class BackupDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(BackupDirectory.class);

    /** The age at which the partial backup of another node counts as abandoned. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(7);

    private final Path root;
    private final UUID cluster;
    private final String node;
    private final String clusterSuffix;

    /** A verified backup. */
    record Stored(Path path, BackupMetadata metadata) {}

    BackupDirectory(Path root, UUID cluster, String node) {
        this.root = root;
        this.cluster = cluster;
        this.node = node.replaceAll("[^\\w.-]", "_");
        clusterSuffix = ScheduledBackup.suffixOf(cluster);
    }

    Path path() {
        return root;
    }

    /** Returns the only name that release 0.4.0 gives to this node's archive. */
    Path plainArchive() {
        return root.resolve(BackupCatalog.ARCHIVE_PREFIX + node + clusterSuffix);
    }

    /** Returns a name that no earlier archive has had, so that a copy of this directory keeps all of them. */
    Path newArchive(Instant now, UUID random) {
        return Path.of(plainArchive() + "-" + ScheduledBackup.TIME.format(now) + "-"
                + random.toString().substring(0, 4));
    }

    /** Returns this node's archives, newest first. */
    List<Path> archives() throws IOException {
        var name = Pattern.compile(Pattern.quote(plainArchive().toString()) + "(-\\d{8}T\\d{6}Z-[0-9a-f]{4})?");
        try (var paths = Files.list(root)) {
            return paths.filter(path -> name.matcher(path.toString()).matches() && Files.isDirectory(path))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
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
        return root.resolve(name(started) + ScheduledBackup.PARTIAL);
    }

    private String name(Instant started) {
        return ScheduledBackup.TIME.format(started) + "-" + node + clusterSuffix;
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
                .filter(ScheduledBackup::isPartial)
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

    private static boolean isIntact(ScheduledBackup entry, BooleanSupplier isCanceled) {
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
        var surplus = new ArrayList<ScheduledBackup>();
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

    private static void delete(List<ScheduledBackup> entries) throws IOException {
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

    private List<ScheduledBackup> verified(Instant startedMax) throws IOException {
        return entries().stream()
                .filter(entry -> !entry.isPartial() && !entry.started().isAfter(startedMax))
                .toList();
    }

    /** Returns the backups of this cluster, newest first. */
    private List<ScheduledBackup> entries() throws IOException {
        try (var paths = Files.list(root)) {
            return paths.sorted(Comparator.reverseOrder())
                    .flatMap(path -> ScheduledBackup.at(path).stream())
                    .filter(entry -> entry.clusterSuffix().equals(clusterSuffix))
                    .toList();
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static Optional<BackupMetadata> metadata(ScheduledBackup entry) {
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
