/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.AddNodeRequest;
import io.quorummq.control.protocol.AdminRequests.ReplaceNodeRequest;
import io.quorummq.control.protocol.AdmissionResponse;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shard;
import io.quorummq.replication.identity.AdmissionRecord;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.NodeLabel;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes the commands that add, replace and remove nodes. A {@link PeerRejectedException} means that the command
 * was rejected and had no effect.
 */
public final class ClusterCommandHandler implements NodeService {
    private static final Duration QUESTION_MAX = Duration.ofSeconds(2);

    private final String self;
    private final Shard shard;
    private final JoinCoordinator joinCoordinator;
    private final DataShards dataShards;
    private final PeerClient peers;

    /** The shards other than shard 0, whose replicas follow the changes of the nodes a moment later. */
    public interface DataShards {
        /** Records the zone of a new node, which is null for none. */
        CompletableFuture<?> prepareToAdd(String node, @Nullable String zone, LeaderFiles files)
                throws PeerRejectedException;

        /** Runs the removal of a node from shard 0 unless a data shard needs it, and waits until it has left those too. */
        CompletableFuture<Void> remove(String node, LeaderFiles files, Supplier<CompletableFuture<Void>> removal);
    }

    public ClusterCommandHandler(
            String self, Shard shard, JoinCoordinator joinCoordinator, DataShards dataShards, PeerClient peers) {
        this.self = self;
        this.shard = shard;
        this.joinCoordinator = joinCoordinator;
        this.dataShards = dataShards;
        this.peers = peers;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(AdminCommands.ADD, (request, context) -> add(request, context.leader())),
                CommandHandler.of(AdminCommands.REPLACE, (request, context) -> replace(request, context.leader())),
                CommandHandler.of(
                        AdminCommands.REMOVE, (request, context) -> remove(request.node(), context.leader())));
    }

    private CompletableFuture<AdmissionResponse> add(AddNodeRequest request, LeaderContext serving)
            throws PeerRejectedException, IOException {
        var label = NodeLabel.checked(request.node());
        var address = request.address();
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
        var prepared = dataShards.prepareToAdd(label, request.zone(), serving.files());
        return joinCoordinator
                .admit(serving.files(), label, address, null)
                .thenCombine(prepared, (record, recorded) -> admitted(record));
    }

    private CompletableFuture<AdmissionResponse> replace(ReplaceNodeRequest request, LeaderContext serving)
            throws PeerRejectedException {
        var old = shard.requireMember(request.node());
        if (old.label().equals(self)) {
            throw new PeerRejectedException(
                    "node " + old.label() + " is the leader, so it is running, has its data and needs no replacement");
        }
        var address = Objects.requireNonNullElse(request.address(), old.peerAddress());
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

    private CompletableFuture<Empty> remove(String label, LeaderContext serving)
            throws PeerRejectedException, IOException {
        var group = shard.raft().membership();
        var now = group.members();
        var gone = now.stream().filter(member -> member.label().equals(label)).findFirst();
        if (gone.isEmpty() && joinCoordinator.of(serving.files(), label).isPresent()) {
            return dataShards
                    .remove(label, serving.files(), () -> removeAdmission(serving, label))
                    .thenApply(forgotten -> Empty.INSTANCE);
        }
        var member = shard.requireMember(label);
        if (member.label().equals(self)) {
            throw new PeerRejectedException(
                    "node " + label + " is the leader: transfer leadership first with 'quorummq cluster transfer'");
        }
        var next = now.stream().filter(one -> !one.equals(member)).toList();
        return dataShards
                .remove(
                        label,
                        serving.files(),
                        () -> group.change(now, next).thenCompose(changed -> removeAdmission(serving, label)))
                .thenApply(removed -> Empty.INSTANCE);
    }

    private CompletableFuture<Void> removeAdmission(LeaderContext serving, String label) {
        try {
            return joinCoordinator.removeAdmission(serving.files(), label);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static AdmissionResponse admitted(AdmissionRecord record) {
        return new AdmissionResponse(record.label(), record.member(), record.address());
    }
}
