/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.administration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cluster.AdmissionResponse;
import io.quorummq.cluster.ClusterRequest;
import io.quorummq.cluster.LeadershipTransferResponse;
import io.quorummq.node.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.node.shard.Shard;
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
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Executes the administrative commands that only the leader can perform. A {@link PeerRejectedException} means that the command
 * was rejected and had no effect.
 */
public final class ClusterCommandHandler {
    private static final byte[] DONE = "{}".getBytes(UTF_8);
    private static final Duration TRANSFER_MAX = Duration.ofSeconds(10);
    private static final Duration QUESTION_MAX = Duration.ofSeconds(2);
    private static final Executor LATER = CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS);

    private final String self;
    private final Shard shard;
    private final JoinCoordinator joinCoordinator;
    private final CredentialCommandHandler credentials;
    private final PeerClient peers;

    public ClusterCommandHandler(
            String self,
            Shard shard,
            JoinCoordinator joinCoordinator,
            CredentialCommandHandler credentials,
            PeerClient peers) {
        this.self = self;
        this.shard = shard;
        this.joinCoordinator = joinCoordinator;
        this.credentials = credentials;
        this.peers = peers;
    }

    CompletableFuture<byte[]> perform(ClusterRequest request, LeaderContext serving)
            throws PeerRejectedException, IOException {
        return switch (request.command()) {
            case ClusterRequest.ADD -> add(request, serving);
            case ClusterRequest.REPLACE -> replace(request, serving);
            case ClusterRequest.REMOVE -> remove(request, serving);
            case ClusterRequest.TRANSFER -> transfer(request);
            default -> credentials.perform(request, serving);
        };
    }

    private CompletableFuture<byte[]> add(ClusterRequest request, LeaderContext serving)
            throws PeerRejectedException, IOException {
        var label = NodeLabel.checked(request.argument(ClusterRequest.NODE));
        var address = NodeAddress.of(request.argument(ClusterRequest.ADDRESS));
        var members = shard.raft().membership().members();
        for (var member : members) {
            if (member.label().equals(label)) {
                throw new PeerRejectedException("node " + label + " is already a member, at " + address(member)
                        + ": to admit it again, use 'quorummq cluster replace " + label + "'");
            }
            if (address(member).equals(address)) {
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
        var old = member(request.argument(ClusterRequest.NODE));
        if (old.label().equals(self)) {
            throw new PeerRejectedException(
                    "node " + old.label() + " is the leader, so it is running, has its data and needs no replacement");
        }
        var given = request.arguments().get(ClusterRequest.ADDRESS);
        var address = given == null ? address(old) : NodeAddress.of(given);
        return peers.call(address(old), IdentityService.NAME, new byte[0], QUESTION_MAX)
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
        var member = member(label);
        if (member.label().equals(self)) {
            throw new PeerRejectedException(
                    "node " + label + " is the leader: transfer leadership first with 'quorummq cluster transfer'");
        }
        var next = now.stream().filter(one -> !one.equals(member)).toList();
        return group.change(now, next)
                .thenCompose(changed -> {
                    try {
                        return joinCoordinator.removeAdmission(serving.files(), label);
                    } catch (IOException e) {
                        return CompletableFuture.failedFuture(e);
                    }
                })
                .thenApply(forgotten -> DONE);
    }

    private CompletableFuture<byte[]> transfer(ClusterRequest request) throws PeerRejectedException {
        var successor = member(request.argument(ClusterRequest.NODE));
        if (successor.label().equals(self)) {
            return CompletableFuture.completedFuture(DONE);
        }
        var transfer = new LeadershipTransfer(
                peers,
                member -> shard.raft().leaderRole().transferLeadership(member.id(), TRANSFER_MAX),
                () -> CompletableFuture.runAsync(() -> {}, LATER));
        return transfer.transferTo(successor).thenApply(LeadershipTransferResponse::bytes);
    }

    private Member member(String label) throws PeerRejectedException {
        var members = shard.raft().membership().members();
        return members.stream()
                .filter(member -> member.label().equals(label))
                .findFirst()
                .orElseThrow(
                        () -> new PeerRejectedException("there is no node " + label + " in the cluster; its nodes are "
                                + members.stream().map(Member::label).collect(Collectors.joining(", "))));
    }

    private static NodeAddress address(Member member) {
        return new NodeAddress(member.host(), member.port());
    }

    private static byte[] admitted(AdmissionRecord record) {
        return new AdmissionResponse(record.label(), record.member(), record.address()).bytes();
    }
}
