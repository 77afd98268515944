/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.leadership;

import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.LeadershipTransferResponse;
import io.quorummq.control.shard.Shard;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Executes the command that transfers the leadership of one shard. Must be called on that shard's leader. */
public final class TransferHandler {
    private static final Duration TRANSFER_MAX = Duration.ofSeconds(10);
    private static final Executor LATER = CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS);

    private final Shard shard;
    private final PeerClient peers;

    public TransferHandler(Shard shard, PeerClient peers) {
        this.shard = shard;
        this.peers = peers;
    }

    /** Transfers leadership to the node that the request names, and responds once that node is serving. */
    public CompletableFuture<byte[]> transfer(ClusterRequest request) throws PeerRejectedException {
        var successor = shard.requireMember(request.argument(ClusterRequest.NODE));
        if (successor.id().equals(shard.raft().id())) {
            return CompletableFuture.completedFuture(new LeadershipTransferResponse("").bytes());
        }
        var transfer = new LeadershipTransfer(
                peers,
                member -> shard.raft().leaderRole().transferLeadership(member.id(), TRANSFER_MAX),
                () -> CompletableFuture.runAsync(() -> {}, LATER));
        return transfer.transferTo(successor).thenApply(LeadershipTransferResponse::bytes);
    }
}
