/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.administration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cluster.AdmissionResponse;
import io.quorummq.cluster.ClusterRequest;
import io.quorummq.node.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.node.shard.Shard;
import io.quorummq.node.shard.ShardCommands;
import io.quorummq.replication.identity.AdmissionRecord;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.identity.NodeLabel;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Executes the commands that add, replace and remove nodes. A {@link PeerRejectedException} means that the command
 * was rejected and had no effect.
 */
public final class ClusterCommandHandler {
    private static final byte[] DONE = "{}".getBytes(UTF_8);
    private static final Duration QUESTION_MAX = Duration.ofSeconds(2);

    private final String self;
    private final Shard shard;
    private final JoinCoordinator joinCoordinator;
    private final DataShards dataShards;
    private final PeerClient peers;

    /** The shards other than shard 0, whose members follow those of shard 0 a moment later. */
    public interface DataShards {
        /** Rejects the removal of a node while another node is still joining or leaving a shard. */
        void requireReadyToRemove(Member node) throws PeerRejectedException;

        /** Returns a future that completes when no shard has the node as a member any more. */
        CompletableFuture<Void> awaitRemoved(Member node);
    }

    public ClusterCommandHandler(
            String self, Shard shard, JoinCoordinator joinCoordinator, DataShards dataShards, PeerClient peers) {
        this.self = self;
        this.shard = shard;
        this.joinCoordinator = joinCoordinator;
        this.dataShards = dataShards;
        this.peers = peers;
    }

    /** Registers the commands on shard 0. */
    public void register(ShardCommands commands) {
        commands.onLeader(ClusterRequest.ADD, this::add);
        commands.onLeader(ClusterRequest.REPLACE, this::replace);
        commands.onLeader(ClusterRequest.REMOVE, this::remove);
    }

    private CompletableFuture<byte[]> add(ClusterRequest request, LeaderContext serving)
            throws PeerRejectedException, IOException {
        var label = NodeLabel.checked(request.argument(ClusterRequest.NODE));
        var address = NodeAddress.of(request.argument(ClusterRequest.ADDRESS));
        var members = shard.raft().membership().members();
        for (var member : members) {
            if (member.label().equals(label)) {
                throw new PeerRejectedException("node " + label + " is already a member, at " + member.peerAddress()
                        + ": to admit it again, use 'quorummq cluster replace " + label + "'");
            }
            if (member.peerAddress().equals(address)) {
                throw new PeerRejectedException("endpoint " + address + " is already used by node " + member.label());
            }
        }
        if (members.size() >= ClusterConfiguration.NODES_MAX) {
            throw new PeerRejectedException(
                    "the cluster has " + members.size() + " nodes; allowed: at most " + ClusterConfiguration.NODES_MAX);
        }
        return joinCoordinator.admit(serving.files(), label, address, null).thenApply(ClusterCommandHandler::admitted);
    }

    private CompletableFuture<byte[]> replace(ClusterRequest request, LeaderContext serving)
            throws PeerRejectedException {
        var old = shard.requireMember(request.argument(ClusterRequest.NODE));
        if (old.label().equals(self)) {
            throw new PeerRejectedException(
                    "node " + old.label() + " is the leader, so it is running, has its data and needs no replacement");
        }
        var given = request.arguments().get(ClusterRequest.ADDRESS);
        var address = given == null ? old.peerAddress() : NodeAddress.of(given);
        return peers.call(old.peerAddress(), IdentityService.NAME, new byte[0], QUESTION_MAX)
                .handle((answer, failure) -> failure == null
                        && new String(answer, UTF_8).equals(old.id().toString()))
                .thenCompose(alive -> {
                    if (alive) {
                        return CompletableFuture.failedFuture(
                                new PeerRejectedException("node " + old.label() + " is responding as member " + old.id()
                                        + ", so it has its data and needs no replacement; to replace it anyway, stop it"
                                        + " first"));
                    }
                    try {
                        return joinCoordinator
                                .admit(serving.files(), old.label(), address, old.id())
                                .thenApply(ClusterCommandHandler::admitted);
                    } catch (IOException e) {
                        return CompletableFuture.failedFuture(e);
                    }
                });
    }

    private CompletableFuture<byte[]> remove(ClusterRequest request, LeaderContext serving)
            throws PeerRejectedException, IOException {
        var label = request.argument(ClusterRequest.NODE);
        var group = shard.raft().membership();
        var now = group.members();
        var gone = now.stream().filter(member -> member.label().equals(label)).findFirst();
        if (gone.isEmpty() && joinCoordinator.of(serving.files(), label).isPresent()) {
            return joinCoordinator.removeAdmission(serving.files(), label).thenApply(forgotten -> DONE);
        }
        var member = shard.requireMember(label);
        if (member.label().equals(self)) {
            throw new PeerRejectedException(
                    "node " + label + " is the leader: transfer leadership first with 'quorummq cluster transfer'");
        }
        dataShards.requireReadyToRemove(member);
        var next = now.stream().filter(one -> !one.equals(member)).toList();
        return group.change(now, next)
                .thenCompose(changed -> {
                    try {
                        return joinCoordinator.removeAdmission(serving.files(), label);
                    } catch (IOException e) {
                        return CompletableFuture.failedFuture(e);
                    }
                })
                .thenCompose(forgotten -> dataShards.awaitRemoved(member))
                .thenApply(removed -> DONE);
    }

    private static byte[] admitted(AdmissionRecord record) {
        return new AdmissionResponse(record.label(), record.member(), record.address()).bytes();
    }
}
