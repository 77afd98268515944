/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Tests each guarantee of the store individually. */
final class StoreTest {
    private static final StoreSettings SETTINGS = new StoreSettings(64, 4);
    private static final FileId FIRST = FileId.FIRST;
    private static final FileId SECOND = FIRST.next();

    private final SimulatedDisk disk = new SimulatedDisk();
    private final Store store = opened(disk);
    private long index;

    @Test
    void dropsEntryOfAnotherTerm() {
        assertThat(apply(5, new Entry(4, 1, 0, List.of(create(FIRST, "a")))))
                .isInstanceOfSatisfying(
                        ApplyResult.Dropped.class,
                        dropped -> assertThat(dropped.reason()).isEqualTo(ApplyResult.Reason.STALE));
        assertThat(store.table().names()).isEmpty();
    }

    @Test
    void openingMakesCheckpointOfKilledProcessDurable() {
        for (int seed = 0; seed < 20; seed++) {
            var left = new SimulatedDisk();
            var killed = opened(left);
            killed.skip(new LogPosition(1, 7));
            left.lieAboutFsync(String::isEmpty);
            killed.checkpoint().finish();
            left.lieAboutFsync(path -> false);

            assertThat(opened(left).checkpointed()).isEqualTo(new LogPosition(1, 7));
            var afterPowerCut = left.afterPowerCut(new SplittableRandom(seed));

            assertThat(opened(afterPowerCut).checkpointed()).isEqualTo(new LogPosition(1, 7));
        }
    }

    @Test
    void gapDropsRestOfTermUntilNewTermBegins() {
        apply(1, new Entry(1, 1, 0, List.of(create(FIRST, "a"))));

        assertThat(reason(1, new Entry(1, 3, 0, List.of(write(FIRST, 0, "x"))))).isEqualTo(ApplyResult.Reason.GAP);
        assertThat(reason(1, new Entry(1, 2, 0, List.of(write(FIRST, 0, "x"))))).isEqualTo(ApplyResult.Reason.CLOSED);
        assertThat(store.table().length(FIRST)).isZero();
        assertThat(apply(2, new Entry(2, 1, 0, List.of(write(FIRST, 0, "y"))))).isEqualTo(ApplyResult.APPLIED);
        assertThat(text(FIRST)).isEqualTo("y");
    }

    @Test
    void closesTermThatDoesNotStartAtSequenceOne() {
        assertThat(reason(1, new Entry(1, 2, 0, List.of()))).isEqualTo(ApplyResult.Reason.GAP);
        assertThat(reason(1, new Entry(1, 1, 0, List.of()))).isEqualTo(ApplyResult.Reason.CLOSED);
    }

    @Test
    void dropsRepeatedEntryAndContinuesTerm() {
        apply(1, new Entry(1, 1, 0, List.of(create(FIRST, "a"))));

        assertThat(reason(1, new Entry(1, 1, 0, List.of(create(SECOND, "b"))))).isEqualTo(ApplyResult.Reason.REPEATED);
        assertThat(apply(1, new Entry(1, 2, 0, List.of(create(SECOND, "b"))))).isEqualTo(ApplyResult.APPLIED);
    }

    @Test
    void appliesEntryUpToInvalidOperationAndClosesTerm() {
        var entry = new Entry(1, 1, 0, List.of(create(FIRST, "a"), create(SECOND, "a"), write(FIRST, 0, "x")));

        assertThat(reason(1, entry)).isEqualTo(ApplyResult.Reason.INVALID);
        assertThat(store.table().find(new FileName("a"))).contains(FIRST);
        assertThat(store.table().length(FIRST)).isZero();
        assertThat(reason(1, new Entry(1, 2, 0, List.of()))).isEqualTo(ApplyResult.Reason.CLOSED);
    }

    @Test
    void fenceSurvivesRestart() {
        apply(1, new Entry(1, 1, 0, List.of(create(FIRST, "a"))));
        apply(1, new Entry(1, 3, 0, List.of()));
        store.checkpoint().finish();

        var restarted = opened(disk.copy());

        assertThat(restarted.apply(new LogPosition(1, 9), new Entry(1, 2, 0, List.of())))
                .isInstanceOf(ApplyResult.Dropped.class);
    }

    @Test
    void clockNeverGoesBackwardEvenInNewTerm() {
        apply(1, new Entry(1, 1, 500, List.of()));
        apply(2, new Entry(2, 1, 300, List.of()));

        assertThat(store.clockMillis()).isEqualTo(500);
    }

    @Test
    void renameOverExistingFileDeletesIt() {
        apply(
                1,
                new Entry(
                        1,
                        1,
                        0,
                        List.of(
                                create(FIRST, "a"),
                                write(FIRST, 0, "new"),
                                create(SECOND, "b"),
                                write(SECOND, 0, "old"))));
        apply(1, new Entry(1, 2, 0, List.of(new FileOperation.Rename(FIRST, new FileName("b")))));

        assertThat(store.table().names()).containsOnly(Map.entry(new FileName("b"), FIRST));
        assertThat(text(FIRST)).isEqualTo("new");
        assertThatThrownBy(() -> store.table().length(SECOND)).hasMessage("no file has the id 2");
    }

    @Test
    void deletedFileIsUnlinkedOnlyAfterNextCheckpoint() {
        apply(1, new Entry(1, 1, 0, List.of(create(FIRST, "a"), create(SECOND, "b"))));
        store.checkpoint().finish();
        apply(1, new Entry(1, 2, 0, List.of(new FileOperation.Delete(FIRST), write(FIRST, 0, "late"))));
        assertThat(disk.list("data")).containsExactly("1", "2");

        var checkpoint = store.checkpoint();
        assertThat(disk.list("data")).containsExactly("1", "2");
        checkpoint.finish();

        assertThat(disk.list("data")).containsExactly("2");
    }

    @Test
    void fileDeletedDuringExportStaysUntilNextCheckpointAfterIt() {
        apply(1, new Entry(1, 1, 0, List.of(create(FIRST, "a"), create(SECOND, "b"))));
        store.checkpoint().finish();
        try (var export = store.export()) {
            apply(1, new Entry(1, 2, 0, List.of(new FileOperation.Delete(FIRST))));
            store.checkpoint().finish();
            assertThat(disk.list("data")).containsExactly("1", "2");
            assertThat(export.position().index()).isZero();
        }

        store.checkpoint().finish();

        assertThat(disk.list("data")).containsExactly("2");
    }

    @Test
    void keepsOnlyTwoManifests() {
        for (long sequence = 1; sequence < 6; sequence++) {
            apply(1, new Entry(1, sequence, 0, List.of()));
            store.checkpoint().finish();
        }

        assertThat(disk.list(""))
                .containsExactly(
                        ManifestFiles.fileName(new LogPosition(1, 3)), ManifestFiles.fileName(new LogPosition(1, 4)));
    }

    @Test
    void rejectsReadsUntilReplayHasFinished() {
        apply(1, new Entry(1, 1, 0, List.of(create(FIRST, "a"), write(FIRST, 0, "x"))));
        var restarted = Store.open(disk.copy(), SETTINGS);
        restarted.recover(0);

        assertThatThrownBy(() -> restarted.read(FIRST, 0, ByteBuffer.allocate(1)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("until the replay has passed log entry 0");
        assertThatThrownBy(restarted::checkpoint).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(restarted::tableHash).isInstanceOf(IllegalStateException.class);
        restarted.skip(new LogPosition(1, 0));
        assertThat(restarted.redoing()).isFalse();
    }

    @Test
    void logTruncationEndsPendingReplay() {
        var restarted = Store.open(disk.copy(), SETTINGS);
        restarted.recover(100);
        restarted.skip(new LogPosition(1, 0));
        restarted.logTruncatedAfter(0);

        assertThat(restarted.redoing()).isFalse();
    }

    @Test
    void writeErrorFailsReplica() {
        apply(1, new Entry(1, 1, 0, List.of(create(FIRST, "a"))));
        disk.failAt(disk.steps() + 1, "No space left on device");

        assertThatThrownBy(() -> apply(1, new Entry(1, 2, 0, List.of(write(FIRST, 0, "x")))))
                .isInstanceOf(StoreFailureException.class)
                .hasMessageContaining("data/1")
                .hasMessageContaining("No space left on device");
        assertThat(store.failure()).isPresent();
        assertThatThrownBy(() -> apply(1, new Entry(1, 2, 0, List.of(write(FIRST, 0, "x")))))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("has already failed");
    }

    @Test
    void neverRetriesFailedFsync() {
        apply(1, new Entry(1, 1, 0, List.of(create(FIRST, "a"), write(FIRST, 0, "x"))));
        var checkpoint = store.checkpoint();
        disk.failAt(disk.steps() + 1, "Input/output error");
        int before = disk.fsyncs();

        assertThatThrownBy(checkpoint::finish)
                .isInstanceOf(StoreFailureException.class)
                .hasMessageContaining("error");
        assertThatThrownBy(checkpoint::finish).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(store::checkpoint).isInstanceOf(IllegalStateException.class);

        assertThat(disk.fsyncs()).isEqualTo(before + 1);
        assertThat(store.checkpointed()).isEqualTo(LogPosition.START);
    }

    @Test
    void flushesOnlyFilesThatHaveGrownAndStillExist() {
        var third = SECOND.next();
        var step = "x".repeat(Writeback.STEP_BYTES);
        var synced = new ArrayList<String>();
        disk.onSync(synced::add);

        applyInPeriod(1, create(FIRST, "a"), create(SECOND, "b"), create(third, "c"));
        applyInPeriod(2, write(FIRST, 0, step), write(SECOND, 0, step), write(third, 0, "small"));
        applyInPeriod(3, new FileOperation.Delete(SECOND));
        applyInPeriod(4);

        assertThat(synced).containsExactly("data/" + FIRST);
    }

    @Test
    void checkpointReportsFailedWriteback() {
        applyInPeriod(1, create(FIRST, "a"), write(FIRST, 0, "x".repeat(Writeback.STEP_BYTES)));
        disk.failAt(disk.steps() + 1, "Input/output error");

        applyInPeriod(2);

        assertThat(disk.hasFailed()).isTrue();
        assertThatThrownBy(store.checkpoint()::finish).isInstanceOf(StoreFailureException.class);
        assertThat(store.checkpointed()).isEqualTo(LogPosition.START);
    }

    private void applyInPeriod(int period, FileOperation... operations) {
        apply(1, new Entry(1, period, period * Writeback.PERIOD_MILLIS, List.of(operations)));
        store.writeBack(Runnable::run);
    }

    @Test
    void rejectsManifestOfNewerVersionWithClearMessage() throws Exception {
        apply(1, new Entry(1, 1, 0, List.of()));
        store.checkpoint().finish();
        var bytes = ByteBuffer.wrap(disk.bytes(ManifestFiles.fileName(store.checkpointed())));
        bytes.putInt(4, 2);
        var crc = new CRC32C();
        crc.update(bytes.array(), 0, bytes.limit() - 4);
        bytes.putInt(bytes.limit() - 4, (int) crc.getValue());
        ManifestFiles.write(disk, ManifestFiles.fileName(store.checkpointed()), bytes);

        assertThatThrownBy(() -> Store.open(disk, SETTINGS))
                .isInstanceOf(FormatException.class)
                .hasMessageContaining("has version 2, but this release supports version 1");
    }

    @Test
    void openFailsWithoutIntactManifest() {
        apply(1, new Entry(1, 1, 0, List.of()));
        store.checkpoint().finish();
        disk.flipBit(ManifestFiles.fileName(store.checkpointed()), 20, 1);

        assertThatThrownBy(() -> Store.open(disk, SETTINGS)).isInstanceOf(DamageException.class);
    }

    @Test
    void scrubRespectsByteLimitAndStartsOver() {
        apply(
                1,
                new Entry(
                        1,
                        1,
                        0,
                        List.of(
                                create(FIRST, "a"),
                                write(FIRST, 0, "x".repeat(150)),
                                create(SECOND, "b"),
                                write(SECOND, 0, "y"))));
        var scrub = store.scrub();

        assertThat(scrub.run(1)).isEqualTo(new Scrub.Report(64, false, List.of()));
        assertThat(scrub.run(70)).isEqualTo(new Scrub.Report(64 + 22, false, List.of()));
        assertThat(scrub.run(70)).isEqualTo(new Scrub.Report(1, true, List.of()));
        assertThat(scrub.run(1000)).isEqualTo(new Scrub.Report(151, true, List.of()));
    }

    @Test
    void readOfDeletedFileFailsInsteadOfReturningZeros() {
        apply(1, new Entry(1, 1, 0, List.of(create(FIRST, "a"), write(FIRST, 0, "abc"))));
        var held = store.table().live(FIRST);
        apply(1, new Entry(1, 2, 0, List.of(new FileOperation.Delete(FIRST))));
        store.checkpoint().finish();

        assertThatThrownBy(() -> held.read(0, ByteBuffer.allocate(3)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("data/1 (a) was truncated or deleted while it was being read at offset 0");
    }

    @Test
    void closedStoreIsNotReportedAsDamaged() {
        apply(1, new Entry(1, 1, 0, List.of(create(FIRST, "a"), write(FIRST, 0, "abc"))));
        store.close();

        assertThatThrownBy(() -> store.read(FIRST, 0, ByteBuffer.allocate(3)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("the store is closed");
    }

    @Test
    void rejectsReadBeyondEndOfFile() {
        apply(1, new Entry(1, 1, 0, List.of(create(FIRST, "a"), write(FIRST, 0, "abc"))));

        assertThatThrownBy(() -> store.read(FIRST, 1, ByteBuffer.allocate(3)))
                .hasMessage("cannot read 3 bytes at offset 1 of data/1 (a), whose length is 3");
    }

    private static Store opened(Disk disk) {
        var store = Store.open(disk, SETTINGS);
        store.recover(-1);
        return store;
    }

    private ApplyResult apply(long logTerm, Entry entry) {
        return store.apply(new LogPosition(logTerm, index++), Entry.decode(entry.encode()));
    }

    private ApplyResult.Reason reason(long logTerm, Entry entry) {
        return ((ApplyResult.Dropped) apply(logTerm, entry)).reason();
    }

    private String text(FileId file) {
        var bytes = ByteBuffer.allocate((int) store.table().length(file));
        store.read(file, 0, bytes);
        return UTF_8.decode(bytes.flip()).toString();
    }

    private static FileOperation create(FileId file, String name) {
        return new FileOperation.Create(file, new FileName(name));
    }

    private static FileOperation write(FileId file, long offset, String text) {
        return new FileOperation.Write(file, offset, ByteBuffer.wrap(text.getBytes(UTF_8)));
    }
}
