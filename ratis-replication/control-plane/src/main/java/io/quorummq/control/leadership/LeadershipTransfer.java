/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.leadership;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.control.protocol.LeadershipTransferResponse;
import io.quorummq.core.ErrorTexts;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Transfers leadership to another node at an operator's request and waits until that node is serving, because a leader
 * that cannot serve is worse than no leader.
 */
final class LeadershipTransfer {
    private static final Duration QUESTION_MAX = Duration.ofSeconds(2);
    /** The maximum number of times to poll a new leader that is still loading its queues. */
    private static final int QUESTIONS_MAX = 200;

    private final PeerClient peers;
    private final Function<Member, CompletableFuture<Void>> handOver;
    private final Supplier<CompletableFuture<Void>> later;

    /**
     * Creates the transfer.
     *
     * @param handOver triggers the election of a member; its future completes when the member is elected
     * @param later supplies a future that completes when it is time to poll again
     */
    LeadershipTransfer(
            PeerClient peers,
            Function<Member, CompletableFuture<Void>> handOver,
            Supplier<CompletableFuture<Void>> later) {
        this.peers = peers;
        this.handOver = handOver;
        this.later = later;
    }

    /**
     * Transfers leadership to the member. Fails with {@link PeerRejectedException}, without any effect, if the member would be
     * unable to serve.
     */
    CompletableFuture<LeadershipTransferResponse> transferTo(Member successor) {
        return queryStatus(successor)
                .thenApply(shard -> state(shard, successor))
                // A node that does not respond now will not be elected either.
                .exceptionally(failure -> "")
                .thenCompose(state -> ErrorTexts.cannotServe(state)
                        ? CompletableFuture.failedFuture(new PeerRejectedException(successor.label() + " " + state))
                        : handOver.apply(successor))
                .thenCompose(elected -> awaitServing(successor, QUESTIONS_MAX));
    }

    private CompletableFuture<LeadershipTransferResponse> awaitServing(Member successor, int questions) {
        return queryStatus(successor)
                .thenApply(shard -> Optional.of(shard))
                .exceptionally(silent -> Optional.empty())
                .thenCompose(answer -> {
                    var leads = answer.filter(shard -> successor.label().equals(shard.leader()));
                    if (answer.isPresent() && leads.isEmpty()) {
                        return result(successor.label()
                                + " was elected but failed to start serving; see its log for the cause. The"
                                + " current leader is "
                                + (answer.get().leader() == null
                                        ? "unknown"
                                        : answer.get().leader()));
                    }
                    if (leads.isPresent() && !ErrorTexts.isOpening(state(leads.get(), successor))) {
                        return result("");
                    }
                    return questions == 1
                            ? result(successor.label()
                                    + " was elected but is not serving yet: see 'quorummq cluster status'")
                            : later.get().thenCompose(paused -> awaitServing(successor, questions - 1));
                });
    }

    private CompletableFuture<ShardStatus> queryStatus(Member member) {
        return AdminCommands.status(true)
                .withTimeout(QUESTION_MAX)
                .sendTo(peers, member.peerAddress())
                .thenApply(answer -> answer.shards().get(0));
    }

    private static String state(ShardStatus shard, Member member) {
        return shard.replica(member.label()).map(ReplicaStatus::state).orElse("");
    }

    private static CompletableFuture<LeadershipTransferResponse> result(String trouble) {
        return CompletableFuture.completedFuture(new LeadershipTransferResponse(trouble));
    }
}
