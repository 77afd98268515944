/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.NodeReport;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.DataDirectory;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.consensus.GroupMember;
import io.quorummq.replication.consensus.GroupView;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds to the planner's requests for this node's report, and tells the planner when this node stops. */
public final class NodeReporter implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(NodeReporter.class);
    private static final CommandType<Empty, NodeReport> REPORT =
            CommandType.reading("node-report", Target.NODE, Empty.class, NodeReport.class, Duration.ofSeconds(3));

    /** How long the size of a replica is reused, because measuring it visits every file. */
    private static final Duration SIZE_AGE_MAX = Duration.ofSeconds(30);

    private final UUID process;
    private final String self;
    private final Shards shards;
    private final ReplicatedLayout layout;
    private final DataDirectory data;
    private final int replicasMax;
    private final IntFunction<UUID> replicaIds;
    private final BooleanSupplier isBackingUp;
    private final Scheduler scheduler;
    private final Map<Integer, Size> sizes = new ConcurrentHashMap<>();

    private record Size(long bytes, long measuredAt) {}

    /**
     * Creates the reporter.
     *
     * @param process distinguishes this process from the earlier and later ones of the node
     * @param replicasMax the number of replicas of data shards for which this node has the heap
     * @param replicaIds returns the UUID of this node's current or last replica of a shard
     */
    public NodeReporter(
            String self,
            UUID process,
            Shards shards,
            ReplicatedLayout layout,
            DataDirectory data,
            int replicasMax,
            IntFunction<UUID> replicaIds,
            BooleanSupplier isBackingUp,
            Scheduler scheduler) {
        this.self = self;
        this.process = process;
        this.shards = shards;
        this.layout = layout;
        this.data = data;
        this.replicasMax = replicasMax;
        this.replicaIds = replicaIds;
        this.isBackingUp = isBackingUp;
        this.scheduler = scheduler;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.immediate(
                REPORT,
                (request, context) -> report(context.shard()
                        .member()
                        .orElseThrow(() -> new PeerRejectedException("this node is starting"))
                        .id())));
    }

    /** Asks a node for its report. The result is empty if it does not respond, or is no longer that member. */
    static CompletableFuture<Optional<NodeReport>> ask(PeerClient peers, Member node) {
        return Call.of(REPORT)
                .sendTo(peers, node.peerAddress())
                .handle((report, failure) ->
                        Optional.ofNullable(report).filter(found -> found.node().equals(node.id())));
    }

    private NodeReport report(UUID node) {

        var entries = shards.dataShards().stream().map(this::entry).toList();
        return new NodeReport(
                node, process, data.usableBytes(), data.totalBytes(), replicasMax, isBackingUp.getAsBoolean(), entries);
    }

    private NodeReport.ShardEntry entry(Shard shard) {
        // A new replica gets its UUID after it has become present, so this order never shows it as lost.
        var id = replicaIds.apply(shard.number());
        var view = shard.voterView();
        var leads = view.filter(GroupView::leads).isPresent();
        return new NodeReport.ShardEntry(
                shard.number(),
                id,
                shard.hasReplica(),
                shard.member().isPresent(),
                view.map(GroupView::term).orElse(0L),
                shard.member().map(GroupMember::snapshotBytesReceived).orElse(0L),
                leads ? bytes(shard) : 0,
                leads ? voters(shard) : List.of());
    }

    private static List<NodeReport.Voter> voters(Shard shard) {
        var membership = shard.raft().membership();
        var members = membership.members();
        var lags = shard.lags();
        if (membership.changing()) {
            return List.of();
        }
        var self = shard.raft().id();
        var voters = members.stream()
                .flatMap(member -> member.id().equals(self)
                        ? Stream.of(new NodeReport.Voter(member, 0, 0))
                        : lags.stream()
                                .filter(lag -> lag.member().equals(member.id()))
                                .map(lag -> new NodeReport.Voter(member, lag.entries(), lag.silenceMillis())))
                .toList();
        return voters.size() == members.size() ? voters : List.of();
    }

    private long bytes(Shard shard) {
        var now = scheduler.nanoTime();
        var known = sizes.get(shard.number());
        if (known != null && now - known.measuredAt() < SIZE_AGE_MAX.toNanos()) {
            return known.bytes();
        }
        try {
            var bytes = data.bytes(shard.id().filesDirectory(data.path()));
            sizes.put(shard.number(), new Size(bytes, now));
            return bytes;
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("Failed to measure shard {}, probably because a file was just deleted", shard.name(), e);
            return known == null ? 0 : known.bytes();
        }
    }

    /** Tells the planner that this node is stopping, if its replicas could otherwise be rebuilt. Blocks for a moment. */
    @Override
    public void close() {
        var now = layout.current();
        var nodes = shards.metadata().members().size();
        if (now.replicaCountOn(self) == 0 || now.policy().copiesOn(nodes) == nodes) {
            return;
        }
        try {
            var call =
                    Call.of(PlacementCommandHandler.STOPPING, new PlacementCommandHandler.StopRequest(self, process));
            scheduler.await(shards.execute(0, call), call.timeout());
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("Failed to announce this node's shutdown, so it will count as failed: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
