/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.replication.backup.BackupFiles;
import io.quorummq.replication.backup.WriteGuard;
import io.quorummq.replication.consensus.CommittedEntry;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FileOperation;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.StoredBackup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the archive with two shards whose logs are written by hand. Each entry appends one letter to a file. */
final class ArchiveTest {
    private static final UUID CLUSTER = UUID.randomUUID();
    private static final FileName LETTERS = new FileName("letters");

    @TempDir
    Path directory;

    private long nanos;

    @Test
    void mergePutsEntryAfterItsDependencyAndHoldsItBackWithoutIt() {
        var first =
                tail(500, entry(0, 2, 100, Map.of(1, 2L)), entry(0, 3, 300, Map.of(1, 3L)), entry(0, 4, 400, Map.of()));
        var second = tail(500, entry(1, 2, 200, Map.of()));

        var merged = LogBatch.merge(List.of(first, second), List.of(1L, 1L));

        assertThat(merged.entries())
                .map(entry -> entry.shard() + "/" + entry.index())
                .containsExactly("1/2", "0/2");
        assertThat(merged.untilMillis()).isEqualTo(300);
        assertThat(merged.bytesBehind()).isPositive();
        assertThat(LogBatch.merge(List.of(first, LogBatch.UNAVAILABLE), List.of(1L, 1L))
                        .entries())
                .isEmpty();
    }

    @Test
    void restoreLeavesOutEntryWhoseDependencyIsLaterByItsClock() throws IOException {
        try (var log = consistentLog("archive")) {
            log.append(tail(
                    900,
                    entry(0, 2, 100, Map.of()),
                    entry(1, 2, 300, Map.of()),
                    entry(0, 3, 200, Map.of(1, 2L)),
                    entry(0, 4, 210, Map.of())));
        }

        assertThat(restore(250)).containsExactly("c", "");
        assertThat(restore(300)).containsExactly("cde", "c");
    }

    @Test
    void timeDuringCopyOfShardIsRejectedAndLaterTimeUsesTheCopy() throws IOException {
        try (var log = consistentLog("archive")) {
            log.append(tail(100, entry(0, 2, 90, Map.of())));
            log.append(LogBatch.missing(1));
            log.append(base(log, 1, 50, 400));
            log.append(tail(500, entry(0, 3, 450, Map.of(1, 50L))));
        }

        assertThat(restore(100)).containsExactly("c", "");
        assertThatThrownBy(() -> restore(300))
                .hasMessageContaining(
                        "no consistent state between 1970-01-01T00:00:00.100Z and 1970-01-01T00:00:00.450Z");
        assertThat(restore(450)).containsExactly("cd", "");
        assertThatThrownBy(() -> restore(501)).hasMessageContaining("ends at");
    }

    @Test
    void closedSegmentNeverChangesAndItsLossOrCorruptionIsFound() throws IOException {
        var second = directory.resolve("archive/000000000002.log");
        byte[] closed = {};
        for (var index = 2; index < 6; index++) {
            try (var log = index == 2 ? consistentLog("archive") : open("archive")) {
                nanos += Duration.ofMinutes(1).toNanos();
                log.append(tail(100L * index, entry(0, index, 100L * index, Map.of())));
            }
            closed = index == 3 ? Files.readAllBytes(second) : closed;
        }
        assertThat(second).hasBinaryContent(closed);
        assertThat(restore(500)).containsExactly("cdef", "");

        Files.write(second, Arrays.copyOf(closed, closed.length - 1));
        assertThatThrownBy(() -> restore(500)).hasMessageContaining("000000000002.log is corrupt");
        Files.delete(second);
        assertThatThrownBy(() -> restore(500)).hasMessageContaining("ends at 1970-01-01T00:00:00.200Z");
    }

    @Test
    void retentionDeletesOnlyWhatTheStateCovers() throws IOException {
        try (var log = consistentLog("archive")) {
            for (var index = 2; index < 6; index++) {
                nanos += Duration.ofMinutes(1).toNanos();
                log.append(tail(100L * index, entry(0, index, 100L * index, Map.of())));
            }

            log.deleteCoveredBy(List.of(3L, 1L), 0);

            assertThat(log.directory().toFile().list())
                    .containsExactlyInAnyOrder(
                            "000000000003.log", "000000000004.log", "000000000005.open", "last-writes.open");
        }
    }

    @Test
    void standbyRecoversFromCrashAtEveryByteOfItsLastRecord() throws IOException {
        var segment = directory.resolve("standby/000000000001.open");
        consistentLog("standby").close();
        int intact;
        try (var replica = standby("standby")) {
            receive(replica, tail(100, entry(0, 2, 100, Map.of())));
            intact = (int) Files.size(segment);
            replica.log().append(tail(200, entry(0, 3, 200, Map.of())));
        }
        var whole = Files.readAllBytes(segment);

        for (var length = intact; length <= whole.length; length++) {
            Files.write(segment, Arrays.copyOf(whole, length));
            try (var replica = standby("standby")) {
                assertThat(letters(replica.stores().get(0))).isEqualTo(length == whole.length ? "cd" : "c");
            }
        }
    }

    @Test
    void standbyStaysAtItsLastConsistentStateAndTwoOfThemReachTheirUnion() throws IOException {
        consistentLog("one").close();
        consistentLog("other").close();
        try (var one = standby("one");
                var other = standby("other")) {
            receive(one, tail(100, entry(0, 2, 100, Map.of())));
            receive(other, tail(100, entry(1, 2, 100, Map.of())));
            receive(one, new LogBatch(List.of(entry(0, 3, 200, Map.of(1, 9L))), 0, false, 0, Set.of(1)));
            assertThat(one.applied().indexes()).containsExactly(2L, 1L);

            one.dropUnapplied();
            receive(one, lackedBy(one, other));
            receive(other, lackedBy(other, one));

            assertThat(one.hash()).isEqualTo(other.hash());
        }
        try (var reopened = standby("one")) {
            assertThat(reopened.stores()).map(ArchiveTest::letters).containsExactly("c", "c");
        }
    }

    @Test
    void standbyNodesOfDifferentHistoriesDoNotCatchUpFromEachOther() throws IOException {
        consistentLog("before").close();
        consistentLog("after").close();
        try (var before = standby("before");
                var after = standby("after")) {
            receive(before, tail(100, entry(0, 2, 100, Map.of())));
            receive(after, tail(300, entry(0, 2, 200, Map.of()), entry(0, 3, 300, Map.of())));
            assertThatThrownBy(() -> lackedBy(before, after)).hasMessageContaining("different histories");

            receive(before, tail(120, entry(0, 3, 110, Map.of()), entry(0, 4, 120, Map.of())));
            assertThatThrownBy(() -> lackedBy(before, after)).hasMessageContaining("different histories");
            assertThatThrownBy(() -> lackedBy(after, before)).hasMessageContaining("different histories");
        }
    }

    private static LogBatch lackedBy(StandbyReplica reader, StandbyReplica source) throws IOException {
        return source.entriesAfter(reader.applied().indexes(), reader.lastWrites());
    }

    @Test
    void latestHasTheWritesOfAHealthyShardAndNamesTheOther() throws IOException {
        try (var log = consistentLog("archive")) {
            log.append(new LogBatch(List.of(entry(0, 2, 60_000, Map.of())), 0, false, 0, Set.of()));
        }

        var latest = points(() -> {}).latest();

        assertThat(restore(latest.time().toEpochMilli())).containsExactly("c", "");
        assertThat(latest.warnings()).singleElement().asString().contains("missing from shard 1,");
    }

    @Test
    void latestOfAGrowingArchiveHasTheFilesThatItsTimeGivesLater() throws IOException {
        try (var log = consistentLog("archive")) {
            log.append(tail(100, entry(0, 2, 300, Map.of())));

            var latest = points(() -> {
                        nanos += Duration.ofDays(1).toNanos();
                        log.append(tail(200, entry(1, 2, 150, Map.of())));
                        log.append(tail(500, entry(1, 3, 250, Map.of()), entry(0, 3, 400, Map.of())));
                    })
                    .latest();

            assertThat(restore(latest)).containsExactly("c", "cd");
            assertThat(restore(latest.time().toEpochMilli())).containsExactly("c", "cd");
            assertThat(latest.warnings()).isEmpty();
        }
    }

    @Test
    void timeAtTheEndOfAGrowingArchiveWaitsForIt() throws IOException {
        try (var log = consistentLog("archive")) {
            log.append(tail(100, entry(0, 2, 300, Map.of())));

            var resumed = points(() -> log.append(tail(500, entry(1, 2, 150, Map.of()))))
                    .at(Instant.ofEpochMilli(300), List.of());

            assertThat(resumed.warnings()).isEmpty();
            assertThat(restore(resumed)).containsExactly("c", "c");
        }
    }

    @Test
    void indexesRepeatARestoreAfterMoreSegmentsWereCopied() throws IOException {
        try (var log = consistentLog("archive")) {
            log.append(tail(100, entry(0, 2, 300, Map.of())));
            log.finish();
        }
        var first = resultOf(points(() -> {}).latest());
        try (var log = open("archive")) {
            log.append(tail(500, entry(1, 2, 150, Map.of())));
            log.finish();
        }

        assertThat(restore("archive", 300, List.of())).isNotEqualTo(first);
        assertThat(restore("archive", 300, first.indexes())).isEqualTo(first);
    }

    @Test
    void indexesRepeatARestoreFromAnArchiveThatGotAWriteInFlightEarlierOrLater() throws IOException {
        var inFlight = entry(1, 2, 150, Map.of());
        try (var early = consistentLog("early");
                var late = consistentLog("late")) {
            early.append(tail(210, inFlight));
            late.append(tail(200));
            var with = restore("early", 200, List.of());
            assertThatThrownBy(() -> restore("late", 200, with.indexes()))
                    .hasMessageContaining("the indexes [1, 2] were requested, but the files lead to [1, 1]");

            late.append(tail(60_000, inFlight));
            var without = restore("late", 200, List.of());

            assertThat(without.state().hash()).isNotEqualTo(with.state().hash());
            assertThat(restore("late", 200, with.indexes())).isEqualTo(with);
            assertThat(restore("early", 200, without.indexes())).isEqualTo(without);
        }
    }

    @Test
    void writesThatTheIndexesLeaveOutAreReported() throws IOException {
        try (var log = consistentLog("archive")) {
            log.append(tail(0, entry(0, 2, 60_000, Map.of())));
            assertThat(warnings(60_000, 2L, 1L)).singleElement().asString().contains("missing from shard 1,");

            log.append(tail(70_000, entry(1, 2, 1000, Map.of()), entry(1, 3, 59_999, Map.of())));
        }

        assertThat(warnings(60_000, 2L, 1L)).singleElement().asString().contains("shard 1 from 1970-01-01T00:00:01Z");
        assertThat(warnings(60_000, 2L, 2L)).singleElement().asString().contains("shard 1 from 1970-01-01T00:00:59.9");
        assertThat(warnings(60_000, 2L, 3L)).isEmpty();
        assertThatThrownBy(() -> warnings(80_000, 2L, 3L)).hasMessageContaining("the restorable data ends at");
    }

    private List<String> warnings(long millis, Long... indexes) throws IOException {
        return points(() -> {})
                .at(Instant.ofEpochMilli(millis), List.of(indexes))
                .warnings();
    }

    @Test
    void copyBeyondTheIndexesDoesNotHideAnotherArchive() throws IOException {
        Files.createDirectory(directory.resolve("both"));
        try (var later = open("both/archive-1");
                var whole = consistentLog("both/archive-2")) {
            whole.append(tail(5000, entry(1, 2, 150, Map.of())));
            later.append(base(later, 0, 1, 10));
            later.append(base(later, 1, 3, 150));
            later.append(tail(9500));
        }

        assertThat(restore("both", 1000, List.of(1L, 2L)).indexes()).containsExactly(1L, 2L);
    }

    @Test
    void indexesOfNoConsistentStateAtThatTimeAreRejected() throws IOException {
        try (var log = consistentLog("archive")) {
            log.append(
                    tail(500, entry(0, 2, 100, Map.of()), entry(1, 2, 110, Map.of(0, 2L)), entry(0, 3, 400, Map.of())));
        }

        for (var indexes :
                List.of(List.of(1L, 2L), List.of(3L, 2L), List.of(0L, 1L), List.of(2L), List.of(2L, 2L, 2L))) {
            assertThatThrownBy(() -> restore("archive", 200, indexes)).hasMessageContaining(indexes.toString());
        }
    }

    @Test
    void lastWritesOutliveTheirSegments() throws IOException {
        try (var log = consistentLog("archive")) {
            log.append(tail(100, entry(0, 2, 90, Map.of())));
            log.finish();
        }
        open("archive").finish();

        try (var log = open("archive")) {
            assertThat(log.lastWrites()).containsExactly(90L, 10L);
        }
    }

    @Test
    void standbyKeepsItsCopyOfAShardThatThePrimaryHasRecovered() throws IOException {
        consistentLog("standby").close();
        try (var replica = standby("standby")) {
            receive(replica, tail(100, entry(1, 2, 100, Map.of())));
            copyAgain(replica, Generation.FIRST.next().start().index(), 200, "");
            assertThat(replica.stores()).map(ArchiveTest::letters).containsExactly("", "");
        }

        try (var kept = StoredBackup.open(LocalDisk.forReading(directory.resolve("abandoned-shard-1-1/files")))) {
            assertThat(kept.text(LETTERS)).contains("c");
        }
        assertThat(new UnverifiedCopies(directory).list()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"'', 200, true", "150 160, 200, true", "90 160, 200, true", "50 60, 200, false", "'', 100, false"})
    void standbyKeepsItsStateAsABackupUnlessTheNewCopyProvesTheSameHistory(String gap, long millis, boolean isKept)
            throws IOException {
        consistentLog("standby").close();
        try (var replica = standby("standby")) {
            receive(replica, tail(100, entry(1, 2, 100, Map.of())));

            copyAgain(replica, 9, millis, gap + "\n");

            assertThat(replica.applied().indexes()).containsExactly(1L, 9L);
        }
        assertThat(keptIndexes()).isEqualTo(isKept ? List.of(List.of(1L, 2L)) : List.of());
    }

    @Test
    void standbyKeepsTheFirstAndTheLatestUnverifiedCopy() throws IOException {
        consistentLog("standby").close();
        try (var replica = standby("standby")) {
            for (var index = 10; index <= 40; index += 10) {
                copyAgain(replica, index, 100L * index, "");
            }
        }

        assertThat(keptIndexes()).containsExactly(List.of(1L, 1L), List.of(1L, 30L));
    }

    @Test
    void standbyStillKnowsItsLastWritesAfterItHasDroppedUnappliedEntries() throws IOException {
        consistentLog("standby").close();
        try (var replica = standby("standby")) {
            receive(replica, tail(100, entry(1, 2, 90, Map.of())));
            receive(replica, LogBatch.missing(1));

            replica.dropUnapplied();

            assertThat(replica.log().lastWrites()).containsExactly(10L, 90L);
        }
    }

    private List<List<Long>> keptIndexes() throws IOException {
        var indexes = new ArrayList<List<Long>>();
        for (var kept : new UnverifiedCopies(directory).list()) {
            indexes.add(new BackupFiles(kept).verify(() -> false).indexes());
        }
        return indexes;
    }

    /** Replaces shard 1 as a follower does. */
    private static void copyAgain(StandbyReplica replica, long index, long millis, String gaps) throws IOException {
        receive(replica, LogBatch.missing(1));
        replica.copyListener().beforeCopy();
        var file = new FileId(2);
        var base = base(
                replica.log(),
                1,
                index,
                millis,
                new FileOperation.Create(file, WriteGaps.FILE),
                new FileOperation.Write(file, 0, UTF_8.encode(gaps + " ")));
        replica.copyListener().afterCopy(base, base.directoryIn(replica.directory()));
        replica.log().append(base);
        receive(replica, tail(millis + 100));
    }

    private static void receive(StandbyReplica replica, LogBatch batch) throws IOException {
        replica.log().append(batch);
        replica.apply(batch);
    }

    private StandbyReplica standby(String name) throws IOException {
        return new StandbyReplica(directory.resolve(name), directory, CLUSTER, WriteGuard.NONE, () -> nanos);
    }

    private ArchiveLog open(String name) throws IOException {
        return new ArchiveLog(directory.resolve(name), CLUSTER, ArchivePosition.EMPTY, WriteGuard.NONE, () -> nanos);
    }

    /** Creates an archive that has both shards up to their first entries. */
    private ArchiveLog consistentLog(String name) throws IOException {
        var log = open(name);
        log.append(base(log, 0, 1, 10));
        log.append(base(log, 1, 1, 10));
        log.append(tail(20));
        return log;
    }

    private static ShardBase base(ArchiveLog log, int shard, long index, long millis, FileOperation... more)
            throws IOException {
        var operations = new ArrayList<>(List.of(more));
        operations.add(0, new FileOperation.Create(FileId.FIRST, LETTERS));
        var base = new ShardBase(shard, index, millis);
        try (var store = Store.open(new LocalDisk(base.directoryIn(log.directory())), StoreSettings.DEFAULT)) {
            store.recover(-1);
            store.apply(new LogPosition(1, index), new Entry(1, 1, millis, operations));
            store.checkpoint().finish();
        }
        return base;
    }

    /** Returns the entry with the given index, which is 2 for the letter c. */
    private static ShippedEntry entry(int shard, long index, long millis, Map<Integer, Long> dependencies) {
        var write =
                new FileOperation.Write(FileId.FIRST, index - 2, ByteBuffer.wrap(new byte[] {(byte) ('a' + index)}));
        var entry = new CommittedEntry(new LogPosition(1, index), new Entry(1, index, millis, List.of(write)).encode());
        return new ShippedEntry(shard, entry, millis, dependencies);
    }

    private static LogBatch tail(long untilMillis, ShippedEntry... entries) {
        return new LogBatch(List.of(entries), untilMillis, true, 0, Set.of());
    }

    /** Returns the letters of each shard at the given time. */
    private List<String> restore(long millis) throws IOException {
        return restore(points(() -> {}).at(Instant.ofEpochMilli(millis), List.of()));
    }

    private PointInTimeRestore.Result restore(String archive, long millis, List<Long> indexes) throws IOException {
        return resultOf(new BackupCatalog(directory.resolve(archive), time -> {})
                .ofOnlyCluster()
                .at(Instant.ofEpochMilli(millis), indexes));
    }

    private PointInTimeRestore.Result resultOf(PointInTimeRestore planned) throws IOException {
        var target = Files.createTempDirectory(directory, "restored");
        return planned.into(shard -> target.resolve("shard-" + shard));
    }

    /** The writer acts whenever a restore waits for it. */
    private RestorePoints points(ThrowingCallable writer) throws IOException {
        return new BackupCatalog(
                        directory.resolve("archive"),
                        time -> assertThatCode(writer).doesNotThrowAnyException())
                .ofOnlyCluster();
    }

    private List<String> restore(PointInTimeRestore planned) throws IOException {
        var target = Files.createTempDirectory(directory, "restored");
        planned.into(shard -> target.resolve("shard-" + shard));
        var letters = new ArrayList<String>();
        for (var shard = 0; shard < 2; shard++) {
            try (var store = Store.open(new LocalDisk(target.resolve("shard-" + shard)), StoreSettings.DEFAULT)) {
                store.recover(-1);
                assertThat(store.applied()).isEqualTo(Generation.FIRST.next().start());
                letters.add(letters(store));
            }
        }
        return letters;
    }

    private static String letters(Store store) {
        var bytes = ByteBuffer.allocate((int) store.table().length(FileId.FIRST));
        store.read(FileId.FIRST, 0, bytes);
        return UTF_8.decode(bytes.flip()).toString();
    }
}
