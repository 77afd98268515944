/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a leader that has missed a follower's responses and sends it a snapshot notice, although the follower has
 * already applied the first entry of the leader's log.
 */
@Tag("slow")
final class OutdatedSnapshotNoticeTest {
    private static final long ANSWER_SECONDS_MAX = 20;

    @Test
    void followerReportsItsPositionAndContinuesWithoutSnapshot(@TempDir Path directory) throws Exception {
        try (var replicas = new FileBackedCluster(directory, 3, TestCluster.settings())) {
            var leader = replicas.cluster().form().leader();
            var follower = replicas.cluster().othersThan(leader).get(0);
            replicas.fill(leader, 50);
            replicas.assertReplicasIdentical();
            var applied = follower.raft.status().appliedIndex();
            assertThat(follower.raft.status().checkpointIndex()).isLessThan(applied - 1);
            var channel = FakeLeaderRequests.channelTo(follower);

            try {
                var notice = notice(leader, follower, applied);
                await().atMost(TestCluster.PATIENCE)
                        .until(() -> responseTo(notice, channel) == InstallSnapshotResult.ALREADY_INSTALLED);
            } finally {
                channel.shutdownNow();
            }

            replicas.fill(leader, 50);
            replicas.assertReplicasIdentical();
        }
    }

    private static InstallSnapshotRequestProto notice(TestCluster.Node from, TestCluster.Node to, long firstInLog) {
        var term = from.raft.status().term();
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(FakeLeaderRequests.header(from, to))
                .setLeaderTerm(term)
                .setNotification(NotificationProto.newBuilder()
                        .setFirstAvailableTermIndex(
                                TermIndex.valueOf(term, firstInLog).toProto()))
                .build();
    }

    private static InstallSnapshotResult responseTo(InstallSnapshotRequestProto notice, ManagedChannel channel)
            throws Exception {
        var answer = new CompletableFuture<InstallSnapshotResult>();
        var requests = RaftServerProtocolServiceGrpc.newStub(channel).installSnapshot(new StreamObserver<>() {
            @Override
            public void onNext(InstallSnapshotReplyProto reply) {
                answer.complete(reply.getResult());
            }

            @Override
            public void onError(Throwable failure) {
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        });
        requests.onNext(notice);
        requests.onCompleted();
        return answer.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
