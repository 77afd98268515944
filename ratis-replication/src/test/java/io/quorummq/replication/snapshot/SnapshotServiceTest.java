/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.EntryBuilder;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FileOperation;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.SnapshotExport;
import io.quorummq.replication.store.SnapshotImport.Block;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a snapshot source with one file, using requests in their wire format. */
final class SnapshotServiceTest {
    private static final UUID TARGET = new UUID(1, 2);
    private static final String SHARD = "0";

    @TempDir
    Path directory;

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong freeBytes = new AtomicLong(1_000);
    private final LogHolds holds = new LogHolds(nanos::get, freeBytes::get, 100);
    private final SnapshotService service = new SnapshotService(SHARD, holds, nanos::get, Runnable::run);
    private final List<DamageException> damage = new ArrayList<>();
    private Store store;

    private final class SingleStoreSource implements SnapshotSource {
        @Override
        public SnapshotExport export(long indexMin) {
            return store.export();
        }

        @Override
        public byte[] configuration() {
            return new byte[] {7};
        }

        @Override
        public RetainedLog retainedLog() {
            return new RetainedLog(20, 900);
        }

        @Override
        public void damaged(DamageException found) {
            damage.add(found);
        }
    }

    @BeforeEach
    void oneFileInOneCheckpoint() throws IOException {
        store = Store.open(new LocalDisk(directory), StoreSettings.DEFAULT);
        store.recover(-1);
        apply(
                0,
                1,
                new FileOperation.Create(FileId.FIRST, new FileName("a")),
                new FileOperation.Write(FileId.FIRST, 0, ByteBuffer.wrap(new byte[] {1, 2, 3})));
        store.checkpoint().finish();
        service.setSource(new SingleStoreSource());
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void targetReceivesManifestBlocksAndReplayIndex() throws Exception {
        var begun = ByteBuffer.wrap(call(SnapshotCall.BEGIN.request(SHARD, TARGET, 0)));
        assertThat(new LogPosition(begun.getLong(), begun.getLong())).isEqualTo(new LogPosition(1, 0));
        var manifestBytes = begun.getInt();
        assertThat(begun.get()).isEqualTo((byte) 7);

        assertThat(call(SnapshotCall.MANIFEST.offsetRequest(SHARD, TARGET, 0))).hasSize(manifestBytes);
        assertThat(call(SnapshotCall.MANIFEST.offsetRequest(SHARD, TARGET, manifestBytes)))
                .isEmpty();
        assertThat(call(blocks())).containsExactly(0, 0, 0, 3, 1, 2, 3);
        apply(1, 2, new FileOperation.Write(FileId.FIRST, 0, ByteBuffer.wrap(new byte[] {9})));
        assertThat(ByteBuffer.wrap(call(SnapshotCall.END.request(SHARD, TARGET)))
                        .getLong())
                .isEqualTo(1);
        assertThat(service.targets()).isEmpty();
        assertThat(holds.limit(100)).isZero();
    }

    @Test
    void retainsDeletedFileUntilLeaseExpires() throws Exception {
        call(SnapshotCall.BEGIN.request(SHARD, TARGET, 0));
        apply(1, 2, new FileOperation.Delete(FileId.FIRST));
        store.checkpoint().finish();
        nanos.addAndGet(SnapshotService.LEASE.toNanos() - 1);
        call(SnapshotCall.RENEW.request(SHARD, TARGET));
        nanos.addAndGet(SnapshotService.LEASE.toNanos());
        service.expire();
        assertThat(call(blocks())).containsExactly(0, 0, 0, 3, 1, 2, 3);
        assertThat(Files.exists(directory.resolve("data/1"))).isTrue();

        nanos.addAndGet(SnapshotService.LEASE.toNanos() + 1);
        service.expire();

        assertThat(service.targets()).isEmpty();
        assertRejected(blocks(), "no snapshot transfer in progress");
        apply(2, 3, new FileOperation.Create(new FileId(2), new FileName("b")));
        store.checkpoint().finish();
        assertThat(Files.exists(directory.resolve("data/1"))).isFalse();
    }

    @Test
    void lowDiskSpaceEndsAndRejectsAllTransfers() throws Exception {
        call(SnapshotCall.BEGIN.request(SHARD, TARGET, 0));

        freeBytes.set(10);
        service.expire();

        assertThat(service.targets()).isEmpty();
        assertRejected(SnapshotCall.BEGIN.request(SHARD, TARGET, 0), "nearly full");
        assertRejected(SnapshotCall.HOLD.request(SHARD, TARGET, 0), "does not retain its log");
    }

    @Test
    void reportsTheSizeOfItsLog() throws Exception {
        var response = call(SnapshotCall.RETAINED_LOG.request(SHARD, TARGET));

        assertThat(RetainedLog.decode(response)).isEqualTo(new RetainedLog(20, 900));
    }

    @Test
    void rejectsAndReportsDamagedBlock() throws Exception {
        call(SnapshotCall.BEGIN.request(SHARD, TARGET, 0));
        Files.write(directory.resolve("data/1"), new byte[] {1, 2, 4});

        assertRejected(blocks(), "damaged");

        assertThat(damage).hasSize(1);
    }

    @Test
    void closedReplicaRejectsRequests() throws Exception {
        call(SnapshotCall.BEGIN.request(SHARD, TARGET, 0));

        service.setSource(null);

        assertRejected(blocks(), "no snapshot transfer in progress");
        assertRejected(SnapshotCall.BEGIN.request(SHARD, TARGET, 0), "closed");
    }

    @Test
    void rejectsMalformedRequests() {
        assertRejected(new byte[0], "cannot be read");
        assertRejected(new byte[] {99}, "request type 99");
        assertRejected(SnapshotCall.BEGIN.request("other", TARGET, 0), "no shard 'other'");
        assertRejected(new byte[] {1, 1, '0', 0}, "cannot be read");
    }

    private byte[] blocks() {
        return SnapshotCall.blocksRequest(SHARD, TARGET, List.of(new Block(FileId.FIRST, 0, 3)));
    }

    private byte[] call(byte[] request) throws ExecutionException, InterruptedException {
        return service.call(request).get();
    }

    private void assertRejected(byte[] request, String why) {
        assertThatThrownBy(() -> call(request))
                .hasCauseInstanceOf(PeerRejectedException.class)
                .hasMessageContaining(why);
    }

    private void apply(long index, long sequence, FileOperation... operations) {
        var builder = new EntryBuilder(64);
        for (var operation : operations) {
            operation.encodeTo(builder);
        }
        store.apply(new LogPosition(1, index), Entry.decode(builder.finish(1, sequence, 1)));
    }
}
