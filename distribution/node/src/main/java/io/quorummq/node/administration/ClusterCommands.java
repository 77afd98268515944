/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.administration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cluster.Admitted;
import io.quorummq.cluster.ClusterRequest;
import io.quorummq.cluster.Transferred;
import io.quorummq.node.shard.LeaderBroker.Serving;
import io.quorummq.node.shard.Shard;
import io.quorummq.replication.identity.AdmissionRecord;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.identity.NodeLabel;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerRefusal;
import io.quorummq.replication.peer.Peers;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Executes the administrative commands that only the leader can perform. A {@link PeerRefusal} means that the command
 * was rejected and had no effect.
 */
public final class ClusterCommands {
    private static final byte[] DONE = "{}".getBytes(UTF_8);
    private static final Duration TRANSFER_MAX = Duration.ofSeconds(10);
    private static final Duration QUESTION_MAX = Duration.ofSeconds(2);
    private static final Executor LATER = CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS);

    private final String self;
    private final Shard shard;
    private final JoinCoordinator joinCoordinator;
    private final CredentialCommands credentials;
    private final Peers peers;

    public ClusterCommands(
            String self, Shard shard, JoinCoordinator joinCoordinator, CredentialCommands credentials, Peers peers) {
        this.self = self;
        this.shard = shard;
        this.joinCoordinator = joinCoordinator;
        this.credentials = credentials;
        this.peers = peers;
    }

    CompletableFuture<byte[]> perform(ClusterRequest request, Serving serving) throws PeerRefusal, IOException {
        return switch (request.command()) {
            case ClusterRequest.ADD -> add(request, serving);
            case ClusterRequest.REPLACE -> replace(request, serving);
            case ClusterRequest.REMOVE -> remove(request, serving);
            case ClusterRequest.TRANSFER -> transfer(request);
            default -> credentials.perform(request, serving);
        };
    }

    private CompletableFuture<byte[]> add(ClusterRequest request, Serving serving) throws PeerRefusal, IOException {
        var label = NodeLabel.checked(request.argument(ClusterRequest.NODE));
        var address = NodeAddress.of(request.argument(ClusterRequest.ADDRESS));
        var members = shard.raft().membership().members();
        for (var member : members) {
            if (member.label().equals(label)) {
                throw new PeerRefusal("node " + label + " is already a member, at " + address(member)
                        + ": to admit it again, use 'quorummq cluster replace " + label + "'");
            }
            if (address(member).equals(address)) {
                throw new PeerRefusal("endpoint " + address + " is already used by node " + member.label());
            }
        }
        if (members.size() >= ClusterConfiguration.NODES_MAX) {
            throw new PeerRefusal(
                    "the cluster has " + members.size() + " nodes; allowed: at most " + ClusterConfiguration.NODES_MAX);
        }
        return joinCoordinator.admit(serving.files(), label, address, null).thenApply(ClusterCommands::admitted);
    }

    private CompletableFuture<byte[]> replace(ClusterRequest request, Serving serving) throws PeerRefusal {
        var old = member(request.argument(ClusterRequest.NODE));
        if (old.label().equals(self)) {
            throw new PeerRefusal(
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
                                new PeerRefusal("node " + old.label() + " is responding as member " + old.id()
                                        + ", so it has its data and needs no replacement; to replace it anyway, stop it"
                                        + " first"));
                    }
                    try {
                        return joinCoordinator
                                .admit(serving.files(), old.label(), address, old.id())
                                .thenApply(ClusterCommands::admitted);
                    } catch (IOException e) {
                        return CompletableFuture.failedFuture(e);
                    }
                });
    }

    private CompletableFuture<byte[]> remove(ClusterRequest request, Serving serving) throws PeerRefusal, IOException {
        var label = request.argument(ClusterRequest.NODE);
        var group = shard.raft().membership();
        var now = group.members();
        var gone = now.stream().filter(member -> member.label().equals(label)).findFirst();
        if (gone.isEmpty() && joinCoordinator.of(serving.files(), label).isPresent()) {
            return joinCoordinator.forget(serving.files(), label).thenApply(forgotten -> DONE);
        }
        var member = member(label);
        if (member.label().equals(self)) {
            throw new PeerRefusal(
                    "node " + label + " is the leader: transfer leadership first with 'quorummq cluster transfer'");
        }
        var next = now.stream().filter(one -> !one.equals(member)).toList();
        return group.change(now, next)
                .thenCompose(changed -> {
                    try {
                        return joinCoordinator.forget(serving.files(), label);
                    } catch (IOException e) {
                        return CompletableFuture.failedFuture(e);
                    }
                })
                .thenApply(forgotten -> DONE);
    }

    private CompletableFuture<byte[]> transfer(ClusterRequest request) throws PeerRefusal {
        var successor = member(request.argument(ClusterRequest.NODE));
        if (successor.label().equals(self)) {
            return CompletableFuture.completedFuture(DONE);
        }
        var transfer = new Transfer(
                peers,
                member -> shard.raft().leaderRole().handOver(member.id(), TRANSFER_MAX),
                () -> CompletableFuture.runAsync(() -> {}, LATER));
        return transfer.to(successor).thenApply(Transferred::bytes);
    }

    private Member member(String label) throws PeerRefusal {
        var members = shard.raft().membership().members();
        return members.stream()
                .filter(member -> member.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new PeerRefusal("there is no node " + label + " in the cluster; its nodes are "
                        + members.stream().map(Member::label).collect(Collectors.joining(", "))));
    }

    private static NodeAddress address(Member member) {
        return new NodeAddress(member.host(), member.port());
    }

    private static byte[] admitted(AdmissionRecord record) {
        return new Admitted(record.label(), record.member(), record.address()).bytes();
    }
}
