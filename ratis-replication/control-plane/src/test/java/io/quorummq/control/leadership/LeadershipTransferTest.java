/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.leadership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.LeadershipTransferResponse;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerRejectedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests when a leadership transfer is reported as complete. */
final class LeadershipTransferTest {
    private static final Member N1 = new Member(UUID.randomUUID(), "n1", "127.0.0.1", 7400);

    private final Deque<byte[]> answers = new ArrayDeque<>();
    private final List<Member> elected = new ArrayList<>();
    private final LeadershipTransfer transfer = new LeadershipTransfer(
            (node, service, request, limit) -> CompletableFuture.completedFuture(answers.remove()),
            member -> {
                elected.add(member);
                return CompletableFuture.completedFuture(null);
            },
            () -> CompletableFuture.completedFuture(null));

    @Test
    void completesWhenNewLeaderIsServing() {
        enqueueStatusOfN1("n2", "ok");
        enqueueStatusOfN1("n1", ReplicaStatus.OPENING);
        enqueueStatusOfN1("n1", "ok");

        assertThat(transfer.transferTo(N1)).isCompletedWithValue(new LeadershipTransferResponse(""));

        assertThat(elected).containsExactly(N1);
        assertThat(answers).isEmpty();
    }

    @Test
    void rejectsTargetThatCannotOpenItsPorts() {
        enqueueStatusOfN1("n2", ReplicaStatus.CANNOT_SERVE + ": port 5672 is taken");

        assertThatThrownBy(() -> transfer.transferTo(N1).join())
                .hasCauseInstanceOf(PeerRejectedException.class)
                .hasMessageContaining("n1 cannot serve")
                .hasMessageContaining("port 5672 is taken");
        assertThat(elected).isEmpty();
    }

    /**
     * A rejection would make the CLI retry on the next node, which would take leadership away from the current leader
     * again.
     */
    @Test
    void reportsTargetThatStepsDownWithoutTriggeringRetry() {
        enqueueStatusOfN1("n2", "ok");
        enqueueStatusOfN1("n1", ReplicaStatus.OPENING);
        enqueueStatusOfN1("n3", "ok");

        assertThat(transfer.transferTo(N1).join().trouble())
                .contains("n1 was elected but failed to start serving", "leader is n3");
    }

    private void enqueueStatusOfN1(String leader, String state) {
        var replica = new ReplicaStatus(
                "n1",
                N1.id().toString(),
                "127.0.0.1:7400",
                leader.equals("n1") ? "leader" : "follower",
                1,
                1,
                0,
                0,
                0.0,
                state,
                1,
                null);
        answers.add(JsonCodec.bytes(
                new ClusterStatus("c", List.of(new ShardStatus("0", leader, 3, List.of(replica))), List.of(), 1)));
    }
}
