/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis.defect;

import static io.quorummq.replication.ratis.defect.PlainServer.PATIENCE;
import static io.quorummq.replication.ratis.defect.PlainServer.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reproduces the defects of Ratis in acknowledging and committing entries. {@code RaftSettings}, {@code GuardedServer},
 * {@code FlushedAppendReplies}, {@code TruncatingAppend} and {@code RequestCorrections} work around them.
 */
@Timeout(60)
@LongGroup.Replication
final class AppendDefectsTest {
    private PlainServer follower;

    @BeforeEach
    void create(@TempDir Path directory) {
        follower = new PlainServer(directory, "self");
    }

    @AfterEach
    void close() throws IOException {
        follower.close();
    }

    /**
     * With append composition, {@code ServerImplUtils.NavigableIndices.alreadyExists} compares only the first index, so
     * a longer request gets the future of the shorter one. Fix: compare the terms and the last index too.
     */
    @Test
    void longerResendIsAcknowledgedWithoutItsNewEntry() throws IOException {
        Log.setAppendEntriesComposeEnabled(follower.properties, true);
        follower.start();
        follower.flush = new CompletableFuture<>();
        var unused = follower.append(1, null, entry(1, 0));

        var resend = follower.append(1, null, entry(1, 0), entry(1, 1));
        follower.flush.complete(null);

        assertAcknowledges(resend, 1);
        assertThat(follower.log().getLastEntryTermIndex().getIndex()).isZero();
    }

    /**
     * {@code SegmentedRaftLog.appendImpl} returns no future for entries that are already in the cache, so a power
     * failure can lose a committed entry. Fix: reply only when the flush index has reached the match index.
     */
    @Test
    void duplicateIsAcknowledgedBeforeFlush() throws IOException {
        follower.start();
        follower.flush = new CompletableFuture<>();
        var unused = follower.append(1, null, entry(1, 0));

        assertAcknowledges(follower.append(1, null, entry(1, 0)), 0);
        assertThat(follower.log().getFlushIndex()).isNegative();
    }

    /**
     * {@code SegmentedRaftLogWorker.TruncateLog.execute} does not lower {@code WriteLogTasks.index}, so an entry up to
     * the old end of the log counts as flushed if another write is queued behind it. Fix: call
     * {@code writeTasks.updateIndex} after the truncation.
     */
    @Test
    void replacingEntryIsAcknowledgedBeforeFlush() throws IOException {
        follower.start();
        follower.append(1, null, entry(1, 0), entry(1, 1)).join();
        follower.truncation = new CompletableFuture<>();
        follower.flush = new CompletableFuture<>();

        var replacing = follower.append(2, null, entry(2, 0));
        var unused = follower.append(2, entry(2, 0), entry(2, 1));
        follower.truncation.complete(null);

        assertAcknowledges(replacing, 0);
        assertThat(follower.log().getFlushIndex()).isNegative();
    }

    /**
     * {@code SegmentedRaftLog.truncateImpl} changes the cache at once, but only {@code TruncateLog.execute} lowers the
     * flush index, which limits the commit index. Fix: lower it when the truncation is queued, and keep earlier writes
     * from raising it again.
     */
    @Test
    void flushIndexCountsEntriesThatAreBeingReplaced() throws IOException {
        follower.start();
        follower.append(1, null, entry(1, 0), entry(1, 1)).join();
        follower.truncation = new CompletableFuture<>();

        var unused = follower.append(2, null, entry(2, 0));

        assertThat(follower.log().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 0));
        assertThat(follower.log().getFlushIndex()).isOne();
    }

    /**
     * {@code SegmentedRaftLogWorker.asyncFlushOutStream} ignores the exception, and reads {@code lastWrittenIndex} when
     * the flush ends. Fix: fail the log, and capture the index before the flush. The test fails the state machine's
     * flush, which shares that handler with the fsync.
     */
    @Test
    void asyncFlushAcknowledgesAfterFailure() throws IOException {
        Log.setAsyncFlushEnabled(follower.properties, true);
        Log.StateMachineData.setSync(follower.properties, false);
        follower.start();
        follower.flush = CompletableFuture.failedFuture(new IOException("Input/output error"));

        assertAcknowledges(follower.append(1, null, entry(1, 0)), 0);
    }

    /**
     * {@code RaftServerImpl.appendEntriesAsync} checks the term under the server's lock, but appends after releasing
     * it, so a new leader can overwrite a committed entry. Fix: append under the lock, and wait for the flush outside
     * it.
     */
    @Test
    void voteOvertakesAcceptedAppend() throws Exception {
        follower.start();
        var append = new FutureTask<>(() -> follower.append(1, null, entry(1, 0)));

        // The read lock delays the append after its checks, as a pause of its thread would.
        var lock = ((RaftLogBase) follower.log()).readLock();
        try (lock) {
            new Thread(append).start();
            await().atMost(PATIENCE).until(() -> follower.division().getInfo().getCurrentTerm() == 1);
            assertUnlocked(follower.division());
            assertThat(follower.votesForEmptyLog(2)).isTrue();
        }

        assertAcknowledges(append.get(), 0);
    }

    /**
     * {@code ServerImplUtils.effectiveCommitIndex} uses {@code LEAST_VALID_LOG_INDEX} for a missing previous entry.
     * Fix: use {@code INVALID_LOG_INDEX}.
     */
    @Test
    void heartbeatWithoutPreviousEntryCommitsUnmatchedEntry() throws IOException {
        follower.start();
        follower.append(1, null, entry(1, 0)).join();

        follower.commit(2, null, 0);

        assertThat(follower.log().getLastCommittedIndex()).isZero();
    }

    /** Keeps the test from deadlocking with a version that appends under the lock. */
    private static void assertUnlocked(RaftServer.Division division) {
        assertThat(CompletableFuture.supplyAsync(() -> {
                    synchronized (division) {
                        return true;
                    }
                }))
                .succeedsWithin(PATIENCE);
    }

    private static void assertAcknowledges(CompletableFuture<AppendEntriesReplyProto> reply, long index) {
        assertThat(reply)
                .succeedsWithin(PATIENCE)
                .returns(AppendResult.SUCCESS, AppendEntriesReplyProto::getResult)
                .returns(index, AppendEntriesReplyProto::getMatchIndex);
    }
}
