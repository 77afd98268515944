/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.core.file.FileFailure;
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

    /** Reads the directory of the scheduled backups, or that around an archive, which then selects its cluster. */
    public BackupCatalog(Path directory) throws IOException {
        named = StoredArchive.clusterOf(directory);
        try (var entries = Files.newDirectoryStream(
                named.isPresent() ? directory.resolve("..").normalize() : directory, Files::isDirectory)) {
            for (var entry : entries) {
                var name = String.valueOf(entry.getFileName());
                try {
                    if (entry.equals(directory.normalize()) || name.startsWith(ARCHIVE_PREFIX)) {
                        StoredArchive.clusterOf(entry).ifPresent(cluster -> archives.put(entry, cluster));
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
        var own = new ArrayList<StoredArchive>();
        for (var archive : archives.entrySet()) {
            if (archive.getValue().equals(cluster)) {
                own.add(new StoredArchive(archive.getKey(), cluster));
            }
        }
        return new RestorePoints(cluster, own, backups, unreadable.values());
    }
}
