/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.core.file.FileFailure;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.replication.backup.ScheduledBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** Finds the backups and the archives in a directory, and the clusters to which they belong. */
public final class BackupCatalog {
    public static final String ARCHIVE_PREFIX = "archive-";

    private final Map<Path, UUID> archives = new TreeMap<>();
    private final NavigableMap<Path, BackupMetadata> backups = new TreeMap<>();
    private final Map<Path, String> unreadable = new TreeMap<>();
    private final Optional<UUID> named;
    private final Path directory;
    private final Poller.Sleeper sleeper;

    /** Reads the directory of the scheduled backups, or that around an archive, which then is the only one that is used. */
    public BackupCatalog(Path directory) throws IOException {
        this(directory, Poller.SYSTEM.sleeper());
    }

    BackupCatalog(Path directory, Poller.Sleeper sleeper) throws IOException {
        this.sleeper = sleeper;
        this.directory = directory.normalize();
        named = StoredArchive.clusterOf(directory);
        try (var entries = Files.newDirectoryStream(
                named.isPresent() ? directory.resolve("..").normalize() : directory, Files::isDirectory)) {
            for (var entry : entries) {
                var name = String.valueOf(entry.getFileName());
                try {
                    if (entry.equals(this.directory) || name.startsWith(ARCHIVE_PREFIX)) {
                        archives.put(
                                entry,
                                StoredArchive.clusterOf(entry)
                                        .orElseThrow(() -> new IOException("it has no segments")));
                    } else if (!name.endsWith(ScheduledBackup.PARTIAL)
                            && (isScheduled(entry) || Files.exists(entry.resolve(BackupMetadata.FILE)))) {
                        backups.put(entry, BackupMetadata.read(entry));
                    }
                } catch (IOException e) {
                    unreadable.put(entry, entry + " cannot be used: " + FileFailure.text(e));
                }
            }
        }
    }

    private static boolean isScheduled(Path backup) {
        return ScheduledBackup.at(backup).isPresent();
    }

    /** Returns the clusters that have archives or scheduled backups here. */
    public List<UUID> clusters() {
        var backedUp = backups.entrySet().stream()
                .filter(backup -> isScheduled(backup.getKey()))
                .map(backup -> backup.getValue().cluster());
        return Stream.concat(archives.values().stream(), backedUp)
                .distinct()
                .filter(cluster -> named.orElse(cluster).equals(cluster))
                .toList();
    }

    /** Returns the only cluster with an archive, or else the only one with backups. */
    public RestorePoints ofOnlyCluster() throws IOException {
        var clusters = named.isPresent() || archives.isEmpty()
                ? clusters()
                : archives.values().stream().distinct().toList();
        if (clusters.size() == 1) {
            return of(clusters.get(0));
        }
        if (!archives.isEmpty()) {
            throw new IOException("it has the archives of several clusters; name one of " + archives.keySet());
        }
        throw new IOException(
                unreadable.isEmpty()
                        ? "it has no log archive; --until needs the directory of BackupPlugin, with 'archive-seconds' set"
                        : String.join("; ", unreadable.values()));
    }

    public RestorePoints of(UUID cluster) throws IOException {
        if (named.isPresent()) {
            return ofNamedArchive(cluster);
        }
        var own = new ArrayList<StoredArchive>();
        var remarks = new ArrayList<String>();
        for (var path : archivesOf(cluster)) {
            var archive = new StoredArchive(path, cluster);
            own.add(archive);
            if (ArchiveLog.hasDiverged(path)) {
                remarks.add(path + " has writes up to " + archive.end()
                        + " that the cluster lost when it went back in time. To restore them, name that archive");
            }
        }
        return new RestorePoints(cluster, own, backups, unreadable.values(), remarks, sleeper);
    }

    /** A backup from after the archive's end may be of another history. */
    private RestorePoints ofNamedArchive(UUID cluster) throws IOException {
        var archive = new StoredArchive(directory, cluster);
        var end = archive.end();
        var earlier = new TreeMap<>(backups);
        var hasMore = earlier.values()
                .removeIf(backup ->
                        backup.cluster().equals(cluster) && backup.taken().isAfter(end));
        var remarks = hasMore || archivesOf(cluster).size() > 1
                ? List.of(
                        "only " + directory + " and the backups before its end are used. Its parent directory has other"
                                + " archives or later backups of this cluster")
                : List.<String>of();
        return new RestorePoints(cluster, List.of(archive), earlier, unreadable.values(), remarks, sleeper);
    }

    private List<Path> archivesOf(UUID cluster) {
        return archives.keySet().stream()
                .filter(path -> cluster.equals(archives.get(path)))
                .toList();
    }
}
