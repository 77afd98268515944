/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis.defect;

import static io.quorummq.replication.ratis.defect.PlainServer.PATIENCE;
import static io.quorummq.replication.ratis.defect.PlainServer.entry;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reproduces the defects of Ratis in writing, opening and closing its files. {@code VoteDurability},
 * {@code RaftConfigurationFiles}, {@code RaftLogValidator} and {@code RaftServerCloser} work around them.
 */
@Timeout(60)
@LongGroup.Replication
final class StorageDefectsTest {
    @TempDir
    private Path directory;

    /**
     * {@code AtomicFileOutputStream.close} does not fsync the directory, so after a power failure a node can vote twice
     * in one term. Fix: force the directory after the rename.
     */
    @Test
    void voteIsRenamedWithoutSyncingTheDirectory() throws IOException {
        var events = directory.resolve("events.jfr");
        try (var storage = storage();
                var recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();

            storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(1, RaftPeerId.valueOf("b")));

            recording.dump(events);
        }
        assertThat(RecordingFile.readAllEvents(events))
                .map(event -> String.valueOf(event.getString("path")))
                .filteredOn(path -> path.startsWith(directory.toString()))
                .containsExactly(directory.resolve("raft/current/raft-meta.tmp").toString());
    }

    /**
     * {@code AtomicFileOutputStream.close} renames the file after a failed write, so a full disk leaves an empty
     * {@code raft-meta}. Fix: abort the stream. This tests only the stream, and would miss a fix in
     * {@code RaftStorageMetadataFileImpl.atomicWrite}.
     */
    @Test
    void failedWriteReplacesTheFile() throws IOException {
        var file = Files.writeString(directory.resolve("raft-meta"), "term=1");

        assertThatThrownBy(() -> {
                    try (var out = new AtomicFileOutputStream(file.toFile())) {
                        // This write fails, as one on a full disk does.
                        out.write(new byte[0], 0, 1);
                    }
                })
                .isInstanceOf(IndexOutOfBoundsException.class);

        assertThat(file).isEmptyFile();
    }

    /**
     * {@code ServerState.initialize} rewrites {@code raft-meta.bootstrap} through that stream until a configuration is
     * applied, so a start on a full disk empties it. This empties the file itself, and would miss a fix of the write.
     */
    @Test
    void emptyBootstrapFilePreventsStart() throws IOException {
        try (var follower = new PlainServer(directory, "self")) {
            follower.start();
            var current = follower.division().getRaftStorage().getStorageDir().getCurrentDir();
            follower.server().close();

            Files.write(current.toPath().resolve("raft-meta.bootstrap"), new byte[0]);

            assertThatThrownBy(follower::start).hasStackTraceContaining("Invalid empty bootstrap configuration");
        }
    }

    /**
     * {@code SegmentedRaftLogReader.decodeEntry} reads the preallocated zeros as the rest of the entry, and the policy
     * {@code WARN_AND_RETURN} also accepts real corruption. Fix: truncate the open segment at a bad entry if no valid
     * one follows.
     */
    @Test
    void tornWritePreventsStart() throws IOException {
        try (var follower = new PlainServer(directory, "self")) {
            follower.start();
            follower.append(1, null, entry(1, 0), entry(1, 1)).join();
            var current = follower.division()
                    .getRaftStorage()
                    .getStorageDir()
                    .getCurrentDir()
                    .toPath();
            follower.server().close();

            // The checksum of the last entry is not written, and the preallocated zeros follow.
            try (var segment = FileChannel.open(current.resolve("log_inprogress_0"), WRITE)) {
                segment.write(ByteBuffer.allocate(4096), segment.size() - Integer.BYTES);
            }

            assertThatThrownBy(follower::start).hasRootCauseInstanceOf(ChecksumException.class);
        }
    }

    /**
     * {@code SegmentedRaftLog.close} joins the eviction thread under the write lock, for which that thread can be
     * waiting. Fix: close {@code cacheEviction} before taking the lock. An interrupt could free a buffer that is still
     * being written.
     */
    @Test
    void closingDeadlocksWithCacheEviction() throws Exception {
        try (var follower = new PlainServer(directory, "deadlocking")) {
            Log.setSegmentCacheSizeMax(follower.properties, SizeInBytes.valueOf(1));
            follower.start();
            follower.append(1, null, entry(1, 0)).join();
            var log = (RaftLogBase) follower.log();
            var eviction = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().matches("deadlocking.*cacheEviction.*"))
                    .findAny()
                    .orElseThrow();
            var closing = new Thread(new FutureTask<>(() -> {
                log.close();
                return null;
            }));

            // The lock is fair, so the closing thread gets it before the eviction thread.
            var lock = log.writeLock();
            try (lock) {
                awaitWaitingIn(eviction, "AwaitForSignal.await");
                closing.start();
                awaitWaitingIn(closing, "RaftLogBase.writeLock");
                // An entry of a new term starts a segment, which triggers the eviction.
                log.appendEntry(entry(2, 1)).join();
                awaitWaitingIn(eviction, "RaftLogBase.writeLock");
            }

            awaitWaitingIn(closing, "AwaitToRun.close");
            awaitWaitingIn(eviction, "RaftLogBase.writeLock");
            closing.interrupt();
            closing.join();
        }
    }

    private RaftStorageImpl storage() throws IOException {
        var storage = StorageImplUtils.newRaftStorage(
                directory.resolve("raft").toFile(),
                SizeInBytes.ZERO,
                RaftStorage.StartupOption.RECOVER,
                Log.CorruptionPolicy.EXCEPTION);
        storage.initialize();
        return storage;
    }

    private static void awaitWaitingIn(Thread thread, String method) {
        await(thread.getName() + " waits in " + method)
                .atMost(PATIENCE)
                .until(() -> thread.getState() == Thread.State.WAITING
                        && Arrays.toString(thread.getStackTrace()).contains(method));
    }
}
