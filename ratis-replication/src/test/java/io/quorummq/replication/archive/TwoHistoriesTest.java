/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import static io.quorummq.replication.archive.BackupHistory.CLUSTER;
import static io.quorummq.replication.archive.BackupHistory.millisOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.file.FileTrees;
import io.quorummq.replication.backup.BackupFiles;
import io.quorummq.replication.backup.WriteGuard;
import io.quorummq.replication.store.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the restores from a directory whose cluster has gone back in time. The letter of an entry is the state that wrote it. */
final class TwoHistoriesTest {
    @TempDir
    Path root;

    @TempDir
    Path target;

    @Test
    void laterCopyOfABusyShardDoesNotHideThatAQuietOneHasAnotherHistory() throws IOException {
        var backup = BackupHistory.backUp(root, 1, List.of(List.of(0), List.of(0, 1)));
        var logs = List.of(List.of(0, 3, 3), List.of(0, 2));
        try (var log =
                new ArchiveLog(root.resolve("archive-new"), CLUSTER, ArchivePosition.EMPTY, WriteGuard.NONE, () -> 0)) {
            for (var shard = 0; shard < logs.size(); shard++) {
                var entries = logs.get(shard);
                var base = new ShardBase(shard, entries.size(), millisOf(entries.get(entries.size() - 1)));
                new BackupHistory.Origin(entries).copyTo(new LocalDisk(base.directoryIn(log.directory())));
                log.append(base);
            }
            log.append(new LogBatch(List.of(), millisOf(4), true, 0, Set.of()));
        }

        assertThat(restore(latest(root))).containsExactly("add", "ac");
        assertThat(RestorePoints.continues(root.resolve("archive-new"), backup)).isFalse();
    }

    @Test
    void backupOfAnAbandonedHistoryDoesNotHideTheArchiveOfAnEarlierBackup() throws IOException {
        var first = BackupHistory.backUp(root, 0, List.of(List.of(0)));
        BackupHistory.backUp(root, 1, List.of(List.of(0, 1)));
        archive("archive-n1", first, List.of(0, 2, 3)).close();

        var latest = latest(root);

        assertThat(restore(latest)).containsExactly("acd");
        assertThat(restore(new BackupCatalog(root).ofOnlyCluster().at(Instant.ofEpochMilli(millisOf(2)), List.of())))
                .containsExactly("ac");
    }

    @Test
    void archiveWithoutItsFirstSegmentDoesNotContinueAnotherHistoryWithTheSameIndexes() throws IOException {
        BackupHistory.backUp(root, 1, List.of(List.of(0, 1)));
        var archive = root.resolve("archive-new");
        var base = new ShardBase(0, 2, millisOf(2));
        try (var log = new ArchiveLog(archive, CLUSTER, ArchivePosition.EMPTY, WriteGuard.NONE, () -> 0)) {
            new BackupHistory.Origin(List.of(0, 2)).copyTo(new LocalDisk(base.directoryIn(archive)));
            log.append(base);
            log.append(new LogBatch(List.of(), millisOf(2), true, 0, Set.of()));
            log.finish();
        }
        try (var log = new ArchiveLog(archive, CLUSTER, ArchivePosition.EMPTY, WriteGuard.NONE, () -> 0)) {
            var entry = ShippedEntry.of(0, BackupHistory.entry(List.of(0, 2, 3), 2), null);
            log.append(new LogBatch(List.of(entry), entry.millis(), true, 0, Set.of()));
        }
        new ArchiveSegment(archive, 1, CLUSTER).delete();

        var latest = latest(root);

        assertThat(restore(latest)).containsExactly("ab");
        assertThat(latest.warnings()).singleElement().asString().contains("archive-new has later data");

        FileTrees.delete(base.directoryIn(archive));
        assertThat(latest(root).warnings()).singleElement().asString().contains("returned to an earlier disk");
    }

    @Test
    void namedArchiveRestoresItsOwnHistoryAndTheDirectoryPointsToIt() throws IOException {
        var first = BackupHistory.backUp(root, 0, List.of(List.of(0)));
        try (var old = archive("archive-old", first, List.of(0, 1))) {
            old.markDiverged(0);
        }
        var second = BackupHistory.backUp(root, 2, List.of(List.of(0, 2)));
        archive("archive-new", second, List.of(0, 2, 3)).close();

        var named = latest(root.resolve("archive-old"));
        var newest = latest(root);

        assertThat(restore(named)).containsExactly("ab");
        assertThat(named.warnings()).singleElement().asString().contains("other archives or later backups");
        assertThat(restore(newest)).containsExactly("acd");
        assertThat(newest.warnings()).singleElement().asString().contains("archive-old", "went back in time");
    }

    @Test
    void verificationCoversManualBackupsAndArchivesWithoutSegments() throws IOException {
        BackupHistory.backUp(root, 0, List.of(List.of(0)));
        var manual = Files.move(BackupHistory.backUp(root, 1, List.of(List.of(0, 1))), root.resolve("monday"));
        FileTrees.delete(manual.resolve("files/data"));
        Files.createDirectory(root.resolve("archive-n1"));

        var problems = new BackupCatalog(root).of(CLUSTER).coverage().problems();

        assertThat(problems)
                .hasSize(2)
                .anyMatch(text -> text.contains("monday"))
                .anyMatch(text -> text.contains("no segments"));
    }

    /** Archives the entries of a shard that follow those of a backup. */
    private ArchiveLog archive(String name, Path backup, List<Integer> entries) throws IOException {
        var log = ArchiveLog.after(new BackupFiles(backup), root.resolve(name), WriteGuard.NONE, () -> 0);
        for (var place = log.position().indexes().get(0).intValue(); place < entries.size(); place++) {
            var entry = ShippedEntry.of(0, BackupHistory.entry(entries, place), null);
            log.append(new LogBatch(List.of(entry), entry.millis(), true, 0, Set.of()));
        }
        return log;
    }

    private static PointInTimeRestore latest(Path directory) throws IOException {
        return new BackupCatalog(directory, time -> {}).ofOnlyCluster().latest();
    }

    private List<String> restore(PointInTimeRestore planned) throws IOException {
        return BackupHistory.restore(planned, target.resolve("restored"));
    }
}
