/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.sharding;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cluster.ClusterRequest;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Futures;
import io.quorummq.node.administration.ClusterCommandHandler;
import io.quorummq.node.layout.MemberListFormat;
import io.quorummq.node.shard.Shard;
import io.quorummq.node.shard.ShardCommands;
import io.quorummq.node.shard.Shards;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.identity.AdmissionRecord;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the members of every data shard follow those of shard 0, which defines the nodes of the cluster.
 *
 * <p>A removed member can never return, so a data shard's leader does not trust its node's replica of shard 0, which may
 * be behind. It reads its own members first, then asks shard 0's leader for the committed members, and changes its own
 * only if they are still the same. A member that it has and that the later response lacks was therefore really removed.
 */
public final class DataShardMembership implements ClusterCommandHandler.DataShards {
    private static final Logger LOG = LoggerFactory.getLogger(DataShardMembership.class);

    private static final String MEMBERS = "members";
    private static final Duration REMOVAL_MAX = Duration.ofSeconds(60);
    private static final Duration POLL_PERIOD = Duration.ofMillis(200);

    private final Shards shards;
    private final Set<Integer> changing = ConcurrentHashMap.newKeySet();
    private final Map<Integer, String> loggedFailures = new ConcurrentHashMap<>();

    public DataShardMembership(Shards shards) {
        this.shards = shards;
    }

    /** Registers the command on shard 0. */
    public void register(ShardCommands commands) {
        commands.onLeader(MEMBERS, (request, serving) -> committedMembers(serving.files()));
    }

    /** The barrier commits the configuration before it, and proves that this node is still the leader. */
    private CompletableFuture<byte[]> committedMembers(LeaderFiles files) {
        var membership = shards.metadata().raft().membership();
        var members = membership.members();
        return files.barrier()
                .thenCompose(committed ->
                        membership.changing() || !membership.members().equals(members)
                                ? CompletableFuture.failedFuture(
                                        new PeerRejectedException("the members of shard 0 are changing"))
                                : CompletableFuture.completedFuture(
                                        MemberListFormat.text(members).getBytes(UTF_8)));
    }

    /** Starts the next change in each data shard that this node leads. Must be called periodically on every node. */
    public void check() {
        var isRemoved =
                shards.metadata().member().map(RaftMember::part).equals(Optional.of(RaftMember.Participation.REMOVED));
        for (var shard : shards.dataShards()) {
            if (shard.serving().isPresent()
                    && (isRemoved || !differences(shard).isEmpty())
                    && changing.add(shard.number())) {
                var step = CompletableFuture.completedFuture(shard)
                        .thenCompose(same -> isRemoved ? same.raft().retire() : change(same));
                BackgroundTasks.whenDone(step, (done, failure) -> finish(shard.number(), failure));
            }
        }
    }

    private CompletableFuture<Void> change(Shard shard) {
        var raft = shard.raft();
        var now = raft.membership().members();
        return shards.execute(0, ClusterRequest.of(MEMBERS)).thenCompose(response -> {
            var wanted = MemberListFormat.parse(new String(response, UTF_8)).stream()
                    .map(shard::replicaOn)
                    .toList();
            if (wanted.stream().noneMatch(member -> member.id().equals(raft.id()))) {
                return raft.retire();
            }
            return MembershipStep.next(now, wanted)
                    .map(next -> raft.membership().change(now, next))
                    .orElseGet(() -> CompletableFuture.completedFuture(null));
        });
    }

    private void finish(int shard, @Nullable Throwable failure) {
        if (failure == null) {
            loggedFailures.remove(shard);
        } else {
            var reason = String.valueOf(FutureFailure.cause(failure).getMessage());
            if (!reason.equals(loggedFailures.put(shard, reason))) {
                LOG.info("The members of shard {} cannot be changed yet; will retry: {}", shard, reason);
            }
        }
        changing.remove(shard);
    }

    /** Returns the nodes that are members of only one of the given shard and shard 0, as far as this node knows. */
    private List<Member> differences(Shard shard) {
        var nodes = shards.metadata().members();
        var members = shard.members();
        return Stream.concat(
                        MembershipStep.missingFrom(members, nodes).stream(),
                        MembershipStep.missingFrom(nodes, members).stream())
                .toList();
    }

    /** Returns the nodes of the cluster that have not joined the given data shard yet, for the status. */
    public List<AdmissionRecord> joining(Shard shard) {
        var members = shard.members();
        return MembershipStep.missingFrom(
                        members, members.isEmpty() ? members : shards.metadata().members())
                .stream()
                .map(node -> new AdmissionRecord(
                        node.label(),
                        node.id(),
                        shard.addressOn(node.peerAddress()),
                        null,
                        AdmissionRecord.State.TAKEN))
                .toList();
    }

    @Override
    public void requireReadyToRemove(Member node) throws PeerRejectedException {
        for (var shard : shards.dataShards()) {
            var pending = differences(shard).stream()
                    .map(Member::label)
                    .filter(label -> !label.equals(node.label()))
                    .findFirst();
            if (pending.isPresent()) {
                throw new PeerRejectedException(
                        "node " + pending.get() + " is still joining or leaving shard " + shard.name()
                                + ": try again when 'quorummq cluster status' shows the same nodes for all shards");
            }
        }
    }

    @Override
    public CompletableFuture<Void> awaitRemoved(Member node) {
        return Futures.poll(() -> shardWith(node).isEmpty(), POLL_PERIOD, REMOVAL_MAX, ForkJoinPool.commonPool())
                .thenCompose(hasLeft -> shardWith(node)
                        .filter(shard -> !hasLeft)
                        .map(shard -> CompletableFuture.<Void>failedFuture(new PeerRejectedException("node "
                                + node.label() + " was removed from the cluster, but has not left shard "
                                + shard.name() + " within " + REMOVAL_MAX.toSeconds()
                                + " s: keep its data until 'quorummq cluster status' no longer lists it")))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    /** Returns the first data shard that the node has not left yet. */
    private Optional<Shard> shardWith(Member node) {
        return shards.dataShards().stream()
                .filter(shard -> !hasRemoved(shard, node))
                .findFirst();
    }

    private static boolean hasRemoved(Shard shard, Member node) {
        return shard.running()
                .map(RaftMember::membership)
                .filter(group -> !group.changing()
                        && !MembershipStep.missingFrom(group.members(), List.of(node))
                                .isEmpty())
                .isPresent();
    }
}
