/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Executes a cluster request on the leader: locally if this node is the leader, and otherwise by forwarding it at most
 * once.
 */
public final class LeaderRequestRouter {
    private static final Duration LEADER_MAX = Duration.ofMinutes(5);
    /** The argument that marks a forwarded request, which must not be forwarded again. */
    static final String FORWARDED = "handedOn";

    private final Shard shard;
    private final PeerClient peers;

    /** An operation that runs on the leader. */
    public interface LeaderOperation {
        CompletableFuture<byte[]> perform(LeaderContext serving) throws PeerRejectedException, IOException;
    }

    LeaderRequestRouter(Shard shard, PeerClient peers) {
        this.shard = shard;
        this.peers = peers;
    }

    /**
     * Executes the request on the leader.
     *
     * @param here the operation to run if this node is the leader
     */
    public CompletableFuture<byte[]> call(ClusterRequest request, LeaderOperation here)
            throws PeerRejectedException, IOException {
        var serving = shard.serving();
        if (serving.isPresent()) {
            return here.perform(serving.get());
        }
        var leader = shard.otherLeader();
        if (leader.isEmpty() || request.arguments().containsKey(FORWARDED)) {
            throw new PeerRejectedException((shard.number() == 0 ? "the cluster" : "shard " + shard.name())
                    + " currently has no leader: try again in a moment");
        }
        return peers.call(
                new NodeAddress(leader.get().host(), leader.get().port()),
                ClusterRequest.SERVICE,
                request.with(FORWARDED, "true").bytes(),
                LEADER_MAX);
    }
}
