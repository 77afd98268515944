/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.state.StoreState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests which new files stay off the disk, and that they are nevertheless readable and durable. */
final class DeferredWritesTest {
    private static final int BLOCK = 64;
    private static final FileId FILE = FileId.FIRST;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final Store store = opened(disk, -1);
    private final List<Entry> log = new ArrayList<>();
    private final byte[] body = new byte[5 * BLOCK + 7];

    DeferredWritesTest() {
        new Random(1).nextBytes(body);
    }

    @Test
    void largeFileThatIsDeletedAtOnceNeverReachesTheDisk() {
        var steps = disk.steps();

        upload(FILE);
        assertThat(contents(store, FILE)).isEqualTo(body);
        apply(new FileOperation.Delete(FILE));

        assertThat(disk.steps()).isEqualTo(steps);
        store.checkpoint().finish();
        assertThat(disk.list("data")).isEmpty();
    }

    @Test
    void fileOfCheckpointIsDurableEvenIfItIsDeletedWhileThatRuns() {
        upload(FILE);
        var checkpoint = store.checkpoint();
        apply(new FileOperation.Delete(FILE));
        checkpoint.finish();

        var restarted = opened(disk.afterPowerCut(new SplittableRandom(1)), -1);

        assertThat(contents(restarted, FILE)).isEqualTo(body);
    }

    @Test
    void oldestFileIsWrittenWhenLaterOnesFillTheWindow() {
        var file = FILE;
        for (var blocks = 0; blocks <= DeferredWrites.WINDOW_BLOCKS; blocks += body.length / BLOCK) {
            upload(file);
            file = file.next();
        }
        upload(file);

        assertThat(disk.bytes("data/" + FILE)).isEqualTo(body);
        assertThat(disk.list("data")).doesNotContain(file.toString());
    }

    @Test
    void smallPieceOfLargeEntryCountsAsTheWholeEntry() {
        var entry = ByteBuffer.allocate((DeferredWrites.WINDOW_BLOCKS + 1) * BLOCK);
        var files = new DataFiles(disk, "data", 2);
        var data = new DeferredWrites(files, new Writeback(files, new FileLifetimes()), BLOCK);

        data.create(FILE);
        data.write(FILE, 0, entry.slice(0, BLOCK));

        assertThat(disk.bytes("data/" + FILE)).hasSize(BLOCK);
    }

    @Test
    void fileIsFlushedAheadOfTheCheckpointOnceItIsWritten() {
        var files = new DataFiles(disk, "data", 2);
        var writeback = new Writeback(files, new FileLifetimes());
        var data = new DeferredWrites(files, writeback, Writeback.STEP_BYTES / 16);
        var synced = new ArrayList<String>();
        disk.onSync(synced::add);
        data.create(FILE);
        data.write(FILE, 0, ByteBuffer.allocate(Writeback.STEP_BYTES));

        data.materializeAll();
        writeback.advance(Writeback.PERIOD_MILLIS, Runnable::run);
        writeback.advance(2 * Writeback.PERIOD_MILLIS, Runnable::run);

        assertThat(synced).containsExactly("data/" + FILE);
    }

    @Test
    void overwriteFollowsTheDeferredPieces() {
        upload(FILE);
        body[3]++;

        apply(new FileOperation.Write(FILE, 3, ByteBuffer.wrap(body, 3, 1)));

        assertThat(disk.bytes("data/" + FILE)).isEqualTo(body);
    }

    @Test
    void replayReplacesWhatAnEarlierRunLeftOfTheFile() {
        upload(FILE);
        apply(new FileOperation.Truncate(FILE, 2L * body.length));
        var uploaded = log.size() - 1;

        var restarted = opened(disk, uploaded - 1);
        for (var index = 0; index < uploaded; index++) {
            restarted.apply(new LogPosition(1, index), log.get(index));
        }
        restarted.checkpoint().finish();

        assertThat(disk.bytes("data/" + FILE)).isEqualTo(body);
    }

    @Test
    void fullDiskFailsTheCheckpointOfTheReplica() throws IOException {
        var state = new StoreState("0", disk, new StoreSettings(BLOCK, 4));
        try {
            state.recover(-1);
            var create = new FileOperation.Create(FILE, new FileName("large/1"));
            state.apply(
                    0,
                    1,
                    new Entry(1, 1, 0, List.of(create, new FileOperation.Write(FILE, 0, ByteBuffer.wrap(body))))
                            .encode());
            disk.setFull(true);

            assertThat(state.checkpoint())
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withCauseInstanceOf(StoreFailureException.class);
        } finally {
            state.close();
        }
    }

    private void upload(FileId file) {
        apply(new FileOperation.Create(file, new FileName("large/" + file)));
        for (var at = 0; at < body.length; at += 100) {
            apply(new FileOperation.Write(file, at, ByteBuffer.wrap(body, at, Math.min(100, body.length - at))));
        }
    }

    private void apply(FileOperation operation) {
        var entry = new Entry(1, log.size() + 1, 0, List.of(operation));
        assertThat(store.apply(new LogPosition(1, log.size()), entry)).isEqualTo(ApplyResult.APPLIED);
        log.add(entry);
    }

    private static Store opened(Disk disk, long lastLogIndex) {
        var store = Store.open(disk, new StoreSettings(BLOCK, 4));
        store.recover(lastLogIndex);
        return store;
    }

    private static byte[] contents(Store store, FileId file) {
        var bytes = ByteBuffer.allocate((int) store.table().length(file));
        store.read(file, 0, bytes);
        return bytes.array();
    }
}
