/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static io.quorummq.replication.consensus.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests that entries are acknowledged only once they are on disk. The test acts as the leader of one real follower
 * whose log is stalled.
 */
@Tag("slow")
@Isolated("holds up the log of every node")
final class FlushedAppendRepliesTest {
    private static final String LOG_WORKER_BEGINS = "SegmentedRaftLogWorker.runWorker";
    private static final long TERM = 7;

    @TempDir
    Path directory;

    private final CountDownLatch logGoesOn = new CountDownLatch(1);
    private TestCluster cluster;
    private TestCluster.Node follower;
    private ManagedChannel channel;
    private long calls;

    @BeforeEach
    void openOneNodeWhoseLogStands() throws Exception {
        CodeInjectionForTesting.put(LOG_WORKER_BEGINS, (local, remote, queue) -> {
            TestCluster.awaitLatch(logGoesOn);
            return true;
        });
        cluster = new TestCluster(directory, 3, TestCluster.settings());
        follower = cluster.nodes.get(0);
        follower.raft.open(RaftMember.StartupMode.FIRST_START);
        channel = FakeLeaderRequests.channelTo(follower);
    }

    @AfterEach
    void close() {
        logGoesOn.countDown();
        channel.shutdownNow();
        cluster.close();
        CodeInjectionForTesting.remove(LOG_WORKER_BEGINS);
    }

    /** After a lost connection, a leader resends from the same entry, and has more entries by then. */
    @Test
    void longerResendIsAcknowledgedOnlyWhenAllEntriesAreLogged() throws Exception {
        var first = new Connection();
        first.append(0, 1);
        first.heartbeat();
        var second = new Connection();
        second.append(0, 3);
        second.heartbeat();

        logGoesOn.countDown();

        await().atMost(PATIENCE).until(() -> second.acknowledged().equals(List.of(2L)));
        cluster.closeAll();
        assertThat(RaftLogValidator.repair(follower.log()).last()).isEqualTo(2);
    }

    @Test
    void entriesAreNotAcknowledgedBeforeFlush() throws Exception {
        var first = new Connection();
        first.append(0, 2);
        first.heartbeat();
        var second = new Connection();
        second.append(0, 2);
        second.heartbeat();
        second.heartbeat();

        assertThat(first.acknowledged()).isEmpty();
        assertThat(second.acknowledged()).isEmpty();

        logGoesOn.countDown();
        await().atMost(PATIENCE)
                .until(() -> first.acknowledged().equals(List.of(1L))
                        && second.acknowledged().equals(List.of(1L)));
    }

    /** One append stream from the leader, with the follower's replies on it. */
    private final class Connection {
        private final List<AppendEntriesReplyProto> replies = new CopyOnWriteArrayList<>();
        private final StreamObserver<AppendEntriesRequestProto> requests;

        Connection() {
            requests = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(new StreamObserver<>() {
                @Override
                public void onNext(AppendEntriesReplyProto reply) {
                    replies.add(reply);
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            });
        }

        void append(long from, long to) {
            requests.onNext(request()
                    .addAllEntries(LongStream.range(from, to)
                            .mapToObj(FlushedAppendRepliesTest::entry)
                            .toList())
                    .build());
        }

        /** Sends a heartbeat and waits for its reply, by which time all earlier requests have been processed. */
        void heartbeat() {
            var before = heartbeats();
            requests.onNext(request().build());
            await().atMost(PATIENCE).until(() -> heartbeats() > before);
        }

        private long heartbeats() {
            return replies.stream()
                    .filter(AppendEntriesReplyProto::getIsHearbeat)
                    .count();
        }

        List<Long> acknowledged() {
            return replies.stream()
                    .filter(reply -> !reply.getIsHearbeat() && reply.getResult() == AppendResult.SUCCESS)
                    .map(AppendEntriesReplyProto::getMatchIndex)
                    .toList();
        }
    }

    private AppendEntriesRequestProto.Builder request() {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(FakeLeaderRequests.header(cluster.nodes.get(1), follower)
                        .setCallId(calls++))
                .setLeaderTerm(TERM)
                .setLeaderCommit(-1);
    }

    private static LogEntryProto entry(long index) {
        return LogEntryProto.newBuilder()
                .setTerm(TERM)
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFromUtf8("entry " + index)))
                .build();
    }
}
