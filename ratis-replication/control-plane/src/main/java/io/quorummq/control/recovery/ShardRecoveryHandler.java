/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.recovery;

import io.quorummq.control.backup.OlderShard;
import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.MetadataPropagation;
import io.quorummq.control.layout.ReplicaMove;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.layout.ShardRecovery;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.RecoverRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.RecoveryPlan;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.DataDirectory;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.thread.Futures;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.backup.ShardOrigin;
import io.quorummq.replication.consensus.GroupView;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides from which files a data shard without a majority continues, and records that in the layout. The nodes then
 * replace their replicas by themselves.
 */
public final class ShardRecoveryHandler implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(ShardRecoveryHandler.class);

    private static final CommandType<ReplicaRequest, Survivor> REPLICA = CommandType.reading(
            "shard-survivor", Target.NODE, ReplicaRequest.class, Survivor.class, Duration.ofMinutes(1));

    /** Verifies a whole backup. */
    private static final CommandType<BackupRequest, Survivor> BACKUP = CommandType.reading(
            "shard-in-backup", Target.NODE, BackupRequest.class, Survivor.class, AdminCommands.SHARD_RECOVER.timeout());

    private static final int WAITING_MAX = 16;

    private final Supplier<UUID> newIds;
    private final DataDirectory data;
    private final Shards shards;
    private final ReplicatedLayout layout;
    private final MetadataPropagation propagation;
    private final PeerClient peers;
    private final FutureExecutor disk;

    record ReplicaRequest(int shard, boolean readsFiles) {}

    record BackupRequest(int shard, String directory) {}

    /**
     * What a node has of a shard.
     *
     * @param index -1 if it has no usable files
     * @param problem why its files cannot be used, if it has some
     */
    record Survivor(boolean votes, boolean knowsLeader, long term, long index, Optional<Instant> time, String problem) {
        static final Comparator<Survivor> BY_PROGRESS = Comparator.comparing(
                        (Survivor one) -> Generation.ofIndex(one.index))
                .thenComparingLong(Survivor::term)
                .thenComparingLong(Survivor::index);
    }

    public ShardRecoveryHandler(
            Supplier<UUID> newIds,
            DataDirectory data,
            Shards shards,
            ReplicatedLayout layout,
            MetadataPropagation propagation,
            PeerClient peers,
            Scheduler scheduler) {
        this.newIds = newIds;
        this.data = data;
        this.shards = shards;
        this.layout = layout;
        this.propagation = propagation;
        this.peers = peers;
        disk = new FutureExecutor(scheduler.newPool("shard-recovery", 2, WAITING_MAX));
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(AdminCommands.SHARD_RECOVER, (request, context) -> recover(request, context.files())),
                CommandHandler.of(
                        REPLICA,
                        (request, context) -> disk.call(() -> examine(request)).toCompletableFuture()),
                CommandHandler.of(
                        BACKUP,
                        (request, context) -> disk.call(() -> examine(request)).toCompletableFuture()));
    }

    private Survivor examine(ReplicaRequest request) {
        var shard = shards.find(request.shard());
        var view = shard.flatMap(Shard::voterView);
        var knowsLeader = view.filter(GroupView::hasLeader).isPresent();
        var id = ShardId.of(shards.metadata().cluster(), Integer.toString(request.shard()));
        try {
            var replica = request.readsFiles() && !knowsLeader
                    ? data.replicaIn(id.directory(data.path()), id)
                    : Optional.<ShardOrigin>empty();
            var position = replica.map(ShardOrigin::position).orElse(LogPosition.START);
            return new Survivor(
                    view.isPresent(),
                    knowsLeader,
                    position.term(),
                    position.index(),
                    replica.flatMap(ShardOrigin::time),
                    "");
        } catch (IOException e) {
            return new Survivor(view.isPresent(), knowsLeader, 0, -1, Optional.empty(), FileFailure.text(e));
        }
    }

    private Survivor examine(BackupRequest request) {
        try {
            var found = OlderShard.in(
                    Path.of(request.directory()), shards.metadata().cluster(), request.shard(), layout.current());
            found.backup().verify(() -> false);
            return new Survivor(
                    false, false, found.position().term(), found.position().index(), found.time(), "");
        } catch (IOException e) {
            return new Survivor(false, false, 0, -1, Optional.empty(), FileFailure.text(e));
        }
    }

    private CompletableFuture<RecoveryPlan> recover(RecoverRequest request, LeaderFiles files)
            throws PeerRejectedException {
        var number = request.shard();
        var now = layout.current();
        if (number < 1 || number >= now.shardCount()) {
            throw new PeerRejectedException("cannot recover shard " + number + "; allowed: "
                    + (now.shardCount() == 1 ? "no shard of this cluster" : "1 to " + (now.shardCount() - 1))
                    + ". If shard 0 has lost its majority, use 'quorummq backup --offline'");
        }
        var local = shards.metadata().requireMember(request.node());
        return recover(request, now.dataShard(number), local, files);
    }

    private CompletableFuture<RecoveryPlan> recover(
            RecoverRequest request, Layout.DataShard listed, Member local, LeaderFiles files) {
        var number = request.shard();
        var nodes = shards.metadata().members();
        var call = Call.of(REPLICA, new ReplicaRequest(number, request.directory() == null && !request.isEmpty()));
        var responses = nodes.stream()
                .map(node -> call.sendTo(peers, node.peerAddress())
                        .handle((survivor, failure) -> Optional.ofNullable(survivor)))
                .toList();
        return Futures.allOf(responses).thenCompose(all -> {
            var survivors = new LinkedHashMap<Member, Survivor>();
            IntStream.range(0, nodes.size())
                    .forEach(i -> all.get(i).ifPresent(found -> survivors.put(nodes.get(i), found)));
            requireLost(number, listed, nodes, survivors);
            var lost = listed.holders().stream()
                    .filter(label -> survivors.entrySet().stream()
                            .noneMatch(one -> one.getKey().label().equals(label)
                                    && one.getValue().votes()))
                    .toList();
            return choose(request, local, survivors).thenCompose(chosen -> {
                var plan = new RecoveryPlan(
                        chosen.getKey().label(),
                        chosen.getValue().index(),
                        chosen.getValue().time(),
                        lost);
                return request.isDryRun()
                        ? CompletableFuture.completedFuture(plan)
                        : record(request, listed, chosen.getKey(), plan, files);
            });
        });
    }

    /** A replica that this cluster cannot tell about the recovery could return and elect a second leader. */
    private static void requireLost(
            int shard, Layout.DataShard listed, List<Member> nodes, Map<Member, Survivor> survivors) {
        if (survivors.values().stream().anyMatch(Survivor::knowsLeader)
                || survivors.values().stream().filter(Survivor::votes).count()
                        > listed.holders().size() / 2) {
            throw rejection("shard " + shard
                    + " has a majority of its replicas and needs no recovery: see 'quorummq cluster status'");
        }
        var arriving = listed.move().flatMap(ReplicaMove::to).map(Member::label);
        var silent = nodes.stream()
                .filter(node -> !survivors.containsKey(node))
                .map(Member::label)
                .filter(label -> listed.holders().contains(label) || arriving.equals(Optional.of(label)))
                .toList();
        if (!silent.isEmpty()) {
            throw rejection(
                    "these nodes have replicas of shard " + shard + " and do not respond: " + String.join(", ", silent)
                            + ". Start them, or if they are lost for good, remove each with 'quorummq cluster remove'");
        }
    }

    private CompletableFuture<Map.Entry<Member, Survivor>> choose(
            RecoverRequest request, Member local, Map<Member, Survivor> survivors) {
        var directory = request.directory();
        if (directory != null) {
            return Call.of(BACKUP, new BackupRequest(request.shard(), directory))
                    .sendTo(peers, local.peerAddress())
                    .thenApply(found -> {
                        if (!found.problem().isEmpty()) {
                            throw rejection(found.problem());
                        }
                        return Map.entry(local, found);
                    });
        }
        if (request.isEmpty()) {
            return CompletableFuture.completedFuture(
                    Map.entry(local, new Survivor(false, false, 0, 0, Optional.empty(), "")));
        }
        var problems = survivors.entrySet().stream()
                .filter(one -> !one.getValue().problem().isEmpty())
                .map(one -> " (" + one.getKey().label() + ": " + one.getValue().problem() + ")")
                .collect(Collectors.joining());
        return CompletableFuture.completedFuture(survivors.entrySet().stream()
                .filter(one -> one.getValue().index() >= 0)
                .max(Map.Entry.comparingByValue(Survivor.BY_PROGRESS))
                .orElseThrow(() -> rejection("no node has a usable replica of shard " + request.shard() + problems
                        + "; continue it with --from-backup DIR or with --empty")));
    }

    private CompletableFuture<RecoveryPlan> record(
            RecoverRequest request, Layout.DataShard surveyed, Member node, RecoveryPlan plan, LeaderFiles files) {
        var origin = Objects.requireNonNullElse(
                request.directory(), request.isEmpty() ? ShardRecovery.EMPTY : ShardRecovery.REPLICA);
        var founder = new Member(newIds.get(), node.label(), node.host(), node.port());
        return layout.update(files, before -> {
                    if (!before.dataShard(request.shard()).equals(surveyed)) {
                        throw rejection("the replicas of shard " + request.shard() + " have just changed: try again");
                    }
                    var generation = Stream.concat(
                                    before.dataShards().stream().map(Layout.DataShard::generation),
                                    Stream.of(Generation.latestOf(List.of(files.appliedIndex(), plan.index()))))
                            .max(Comparator.naturalOrder())
                            .orElseThrow();
                    var recovery = new ShardRecovery(generation.next(), founder, node.id(), origin);
                    return before.withDataShard(request.shard(), listed -> listed.recovered(recovery));
                })
                .thenCompose(recorded -> {
                    LOG.warn(
                            "Recovering shard {} on node {} from entry {}; its other replicas are abandoned",
                            request.shard(),
                            node.label(),
                            plan.index());
                    return propagation.awaitAllNodes();
                })
                .thenApply(known -> plan);
    }

    private static CompletionException rejection(String reason) {
        return new CompletionException(new PeerRejectedException(reason));
    }
}
