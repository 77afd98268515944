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
 * Reproduces the defects of Ratis in acknowledging and committing entries. Each test passes while its defect exists.
 * See docs/internals/ratis-defects.md.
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

    @Test
    void duplicateIsAcknowledgedBeforeFlush() throws IOException {
        follower.start();
        follower.flush = new CompletableFuture<>();
        var unused = follower.append(1, null, entry(1, 0));

        assertAcknowledges(follower.append(1, null, entry(1, 0)), 0);
        assertThat(follower.log().getFlushIndex()).isNegative();
    }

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

    @Test
    void flushIndexCountsEntriesThatAreBeingReplaced() throws IOException {
        follower.start();
        follower.append(1, null, entry(1, 0), entry(1, 1)).join();
        follower.truncation = new CompletableFuture<>();

        var unused = follower.append(2, null, entry(2, 0));

        assertThat(follower.log().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 0));
        assertThat(follower.log().getFlushIndex()).isOne();
    }

    @Test
    void asyncFlushAcknowledgesAfterFailure() throws IOException {
        Log.setAsyncFlushEnabled(follower.properties, true);
        Log.StateMachineData.setSync(follower.properties, false);
        follower.start();
        follower.flush = CompletableFuture.failedFuture(new IOException("Input/output error"));

        assertAcknowledges(follower.append(1, null, entry(1, 0)), 0);
    }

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
