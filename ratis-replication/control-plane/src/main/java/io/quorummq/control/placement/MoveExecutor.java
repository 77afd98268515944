/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.control.layout.ReplicaMove;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.CommandContext;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.store.Generation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the moves of the data shards that this node leads, and tells nodes when they may delete a replica.
 *
 * <p>A replica that has left a shard can never return, so a leader does not trust its node's replica of shard 0, which
 * may be behind. It reads its members first, then asks shard 0's leader for the committed move, and changes the members
 * only if they are still the same and it is still in the same term.
 */
public final class MoveExecutor implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(MoveExecutor.class);

    /** Responds with the text of the shard's move, which is empty if it has none. */
    private static final CommandType<ShardRequest, String> COMMITTED_MOVE = CommandType.reading(
            "move-committed", Target.METADATA_LEADER, ShardRequest.class, String.class, Duration.ofSeconds(10));

    private static final CommandType<ReplicaRequest, Boolean> HAS_LEFT = CommandType.reading(
            "replica-has-left", Target.SHARD_LEADER, ReplicaRequest.class, Boolean.class, Duration.ofSeconds(10));

    private final String self;
    private final Shards shards;
    private final ReplicatedLayout layout;
    private final PeerClient peers;
    private final Map<Integer, ReplicaMove> attempts = new ConcurrentHashMap<>();
    private final Map<Integer, String> loggedFailures = new ConcurrentHashMap<>();

    record ShardRequest(int shard) {}

    /** Holds the last recovery of the shard that the replica knows of, or null if it knows none. */
    record ReplicaRequest(UUID replica, @Nullable Integer generation) {}

    public MoveExecutor(String self, Shards shards, ReplicatedLayout layout, PeerClient peers) {
        this.self = self;
        this.shards = shards;
        this.layout = layout;
        this.peers = peers;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(COMMITTED_MOVE, (request, context) -> readMove(request.shard(), context.files())),
                CommandHandler.of(
                        HAS_LEFT,
                        (request, context) -> isOfSameHistory(context, request)
                                ? hasLeft(context.shard(), context.leader(), request.replica())
                                : CompletableFuture.completedFuture(false)));
    }

    /** The confirmation also commits the layout that was read. */
    private CompletableFuture<String> readMove(int shard, LeaderFiles files) {
        return layout.latest(files)
                .thenCompose(now -> files.confirmLeadership().thenApply(confirmed -> now))
                .thenApply(now ->
                        now.dataShard(shard).move().map(ReplicaMove::text).orElse(""));
    }

    private CompletableFuture<Optional<ReplicaMove>> committedMove(Shard shard) {
        return shards.execute(0, Call.of(COMMITTED_MOVE, new ShardRequest(shard.number())))
                .thenApply(response ->
                        Optional.of(response).filter(text -> !text.isEmpty()).map(ReplicaMove::parse));
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("move replicas", this::check));
    }

    /** Starts the move of each data shard that this node leads. */
    private void check() {
        var isRemoved = shards.metadata().isRemoved();
        for (var shard : shards.dataShards()) {
            var serving = shard.serving();
            if (serving.isPresent() && isRemoved) {
                BackgroundTasks.logFailure(shard.raft().retire(), "transferring the leadership of a removed node");
            } else if (serving.isPresent()) {
                var members = shard.members();
                layout.current()
                        .dataShard(shard.number())
                        .moveFor(members)
                        .ifPresent(move -> attempt(shard, serving.get(), move, members));
            }
        }
    }

    private void attempt(Shard shard, LeaderContext serving, ReplicaMove move, List<Member> members) {
        if (attempts.putIfAbsent(shard.number(), move) != null) {
            return;
        }
        var attempt = isTargetOpen(move)
                .thenCompose(isOpen -> isOpen
                        ? committedMove(shard)
                        : CompletableFuture.completedFuture(Optional.<ReplicaMove>empty()))
                .thenCompose(committed -> {
                    var next = move.applyTo(members);
                    if (!committed.equals(Optional.of(move))
                            || !shard.serving().equals(Optional.of(serving))
                            || next.isEmpty()) {
                        return CompletableFuture.<Void>completedFuture(null);
                    }
                    if (members.size() == 1 && move.isFrom(self)) {
                        // No member could take over. The move ends with both replicas, and the planner goes on from
                        // there.
                        return shard.raft()
                                .membership()
                                .change(
                                        members,
                                        Stream.concat(members.stream(), next.get().stream())
                                                .toList());
                    }
                    return move.isFrom(self)
                            ? LeadershipHandover.start(shard, layout.current().policy())
                            : shard.raft().membership().change(members, next.get());
                });
        BackgroundTasks.whenDone(attempt, (done, failure) -> finish(shard.number(), failure));
    }

    private CompletableFuture<Boolean> isTargetOpen(ReplicaMove move) {
        return move.to()
                .map(node -> NodeReporter.ask(peers, node)
                        .thenApply(report -> report.flatMap(found -> found.shard(move.shard()))
                                .filter(entry -> entry.replica().equals(move.replica()) && entry.isOpen())
                                .isPresent()))
                .orElseGet(() -> CompletableFuture.completedFuture(true));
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
        attempts.remove(shard);
    }

    /** Asks a shard's leader whether a replica is no longer a member and can never become one. */
    public static CompletableFuture<Boolean> askWhetherLeft(
            PeerClient peers, Member leader, UUID replica, Generation generation) {
        var request = new ReplicaRequest(replica, generation.equals(Generation.FIRST) ? null : generation.number());
        return Call.of(HAS_LEFT, request).sendTo(peers, leader.peerAddress());
    }

    /** A replica that a recovery has abandoned is no member either, but may hold what no member has. */
    private boolean isOfSameHistory(CommandContext context, ReplicaRequest request) throws PeerRejectedException {
        var recovery = layout.current().dataShard(context.shard().number()).generation();
        return recovery.number() == Objects.requireNonNullElse(request.generation(), 0)
                && !recovery.isAfter(Generation.ofIndex(context.files().appliedIndex()));
    }

    /**
     * Only an attempt that has seen the committed move can add the replica. The order of the checks rules that out: no
     * such attempt is running here, and after the confirmation any other leader is a later one, which sees a later layout.
     */
    private CompletableFuture<Boolean> hasLeft(Shard shard, LeaderContext serving, UUID replica) {
        return committedMove(shard)
                .thenCompose(committed -> {
                    var isArriving = Stream.concat(committed.stream(), Stream.ofNullable(attempts.get(shard.number())))
                            .anyMatch(move -> move.replica().equals(replica));
                    var membership = shard.raft().membership();
                    var members = membership.members();
                    if (isArriving
                            || members.stream().anyMatch(member -> member.id().equals(replica))) {
                        return CompletableFuture.completedFuture(false);
                    }
                    var wasChanging = membership.changing();
                    return serving.files()
                            .confirmLeadership()
                            .thenApply(
                                    done -> !wasChanging && membership.members().equals(members));
                })
                .handle((hasLeft, failure) -> {
                    if (failure != null) {
                        throw new CompletionException(new PeerRejectedException("cannot determine the members of shard "
                                + shard.name() + ": " + FutureFailure.text(failure)));
                    }
                    return hasLeft;
                });
    }
}
