/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.leadership;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.LeadershipTransferResponse;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Executes the command that transfers the leadership of one shard.  */
public final class TransferHandler implements NodeService {
    private static final Duration TRANSFER_MAX = Duration.ofSeconds(10);
    private static final Duration POLL_PERIOD = Duration.ofMillis(300);

    private final PeerClient peers;
    private final Scheduler scheduler;

    public TransferHandler(PeerClient peers, Scheduler scheduler) {
        this.scheduler = scheduler;

        this.peers = peers;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.of(
                AdminCommands.TRANSFER, (request, context) -> transfer(context.shard(), request.node())));
    }

    /** Transfers leadership to a node, and responds once that node is serving. */
    private CompletableFuture<LeadershipTransferResponse> transfer(Shard shard, String node)
            throws PeerRejectedException {
        var successor = shard.requireMember(node);
        if (successor.id().equals(shard.raft().id())) {
            return CompletableFuture.completedFuture(new LeadershipTransferResponse(""));
        }
        var transfer = new LeadershipTransfer(
                peers,
                member -> shard.raft().transferLeadership(member.id(), TRANSFER_MAX),
                () -> scheduler.after(POLL_PERIOD));
        return transfer.transferTo(successor);
    }
}
