/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import io.quorummq.core.file.FileFailure;
import io.quorummq.replication.archive.ArchiveLog;
import io.quorummq.replication.archive.PointInTimeRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Finds the backup and the archive from which a time is restored, in a directory of scheduled backups. */
public final class RestorePoints {
    private final Path root;
    private final List<Path> archives;
    private final UUID cluster;

    /**
     * Looks for archives.
     *
     * @param directory the directory of the scheduled backups, or one archive in it
     */
    public RestorePoints(Path directory) throws IOException {
        var isArchive = ArchiveLog.clusterOf(directory).isPresent();
        root = isArchive ? directory.resolve("..").normalize() : directory;
        var clusters = new TreeMap<Path, UUID>();
        try (var found = Files.newDirectoryStream(root, BackupDirectory.ARCHIVE_PREFIX + "*")) {
            for (var archive : isArchive ? List.of(directory) : found) {
                ArchiveLog.clusterOf(archive).ifPresent(owner -> clusters.put(archive, owner));
            }
        }
        if (clusters.isEmpty()) {
            throw new IOException(
                    "it has no log archive; --until needs the directory of BackupPlugin, with 'archive-seconds' set");
        }
        archives = List.copyOf(clusters.keySet());
        cluster = clusters.firstEntry().getValue();
        if (Set.copyOf(clusters.values()).size() > 1) {
            throw new IOException("it has the archives of several clusters; name one of " + archives);
        }
    }

    /** Plans the restore of a time from the first archive that has it. */
    public PointInTimeRestore at(Instant time) throws IOException {
        return plans(time, 1).get(0);
    }

    /** Plans the restore of the latest time that any archive reaches. */
    public PointInTimeRestore latest() throws IOException {
        return at(plans(null, archives.size()).stream()
                .map(PointInTimeRestore::time)
                .max(Comparator.naturalOrder())
                .orElseThrow());
    }

    private List<PointInTimeRestore> plans(@Nullable Instant time, int countMax) throws IOException {
        var backups = new BackupDirectory(root, cluster, "").backups();
        var backup = backups.stream()
                .filter(found -> time == null || !found.metadata().taken().isAfter(time))
                .map(BackupDirectory.Stored::path)
                .findFirst()
                .orElse(null);
        var plans = new ArrayList<PointInTimeRestore>();
        var failures = new ArrayList<String>();
        for (var next = archives.iterator(); next.hasNext() && plans.size() < countMax; ) {
            try {
                plans.add(new PointInTimeRestore(next.next(), cluster, backup, time));
            } catch (IOException e) {
                failures.add(FileFailure.text(e));
            }
        }
        if (plans.isEmpty() && backup == null && !backups.isEmpty()) {
            throw new IOException("there is no backup from before that time; the oldest is from "
                    + backups.get(backups.size() - 1).metadata().taken());
        }
        if (plans.isEmpty()) {
            throw new IOException(String.join("; ", failures));
        }
        return plans;
    }
}
