/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.NodeReport;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.replication.consensus.GroupView;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds to the planner's requests for this node's report. */
public final class NodeReporter {
    private static final Logger LOG = LoggerFactory.getLogger(NodeReporter.class);
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(3);

    /** How long the size of a replica is reused, because measuring it visits every file. */
    private static final Duration SIZE_AGE_MAX = Duration.ofSeconds(30);

    private final UUID process = UUID.randomUUID();
    private final Shards shards;
    private final Path data;
    private final int replicasMax;
    private final IntFunction<UUID> replicaIds;
    private final BooleanSupplier isBackingUp;
    private final LongSupplier nanoTicker;
    private final Map<Integer, Size> sizes = new ConcurrentHashMap<>();

    private record Size(long bytes, long measuredAt) {}

    /**
     * Creates the reporter and registers its command on shard 0.
     *
     * @param replicasMax the number of replicas of data shards for which this node has the heap
     * @param replicaIds returns the UUID of this node's current or last replica of a shard
     */
    public NodeReporter(
            Shards shards,
            Path data,
            int replicasMax,
            IntFunction<UUID> replicaIds,
            BooleanSupplier isBackingUp,
            LongSupplier nanoTicker) {
        this.shards = shards;
        this.data = data;
        this.replicasMax = replicasMax;
        this.replicaIds = replicaIds;
        this.isBackingUp = isBackingUp;
        this.nanoTicker = nanoTicker;
        shards.metadata().commands().onReplica(NodeReport.COMMAND, request -> {
            var node = shards.metadata().member().orElseThrow(() -> new PeerRejectedException("this node is starting"));
            return CompletableFuture.completedFuture(report(node.id()).bytes());
        });
    }

    /** Asks a node for its report. The result is empty if it does not respond, or is no longer that member. */
    static CompletableFuture<Optional<NodeReport>> ask(PeerClient peers, Member node) {
        var request = ClusterRequest.of(NodeReport.COMMAND);
        return peers.call(node.peerAddress(), ClusterRequest.SERVICE, request.bytes(), RESPONSE_MAX)
                .thenApply(NodeReport::parse)
                .handle((report, failure) ->
                        Optional.ofNullable(report).filter(found -> found.node().equals(node.id())));
    }

    /** Returns the ID of this run of the node. */
    UUID process() {
        return process;
    }

    private NodeReport report(UUID node) {
        var disk = data.toFile();
        var entries = shards.dataShards().stream().map(this::entry).toList();
        return new NodeReport(
                node,
                process,
                disk.getUsableSpace(),
                disk.getTotalSpace(),
                replicasMax,
                isBackingUp.getAsBoolean(),
                entries);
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
                shard.member().map(RaftMember::snapshotBytesReceived).orElse(0L),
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
        var now = nanoTicker.getAsLong();
        var known = sizes.get(shard.number());
        if (known != null && now - known.measuredAt() < SIZE_AGE_MAX.toNanos()) {
            return known.bytes();
        }
        try (var paths = Files.walk(shard.id().filesDirectory(data))) {
            var bytes = paths.map(Path::toFile)
                    .filter(File::isFile)
                    .mapToLong(File::length)
                    .sum();
            sizes.put(shard.number(), new Size(bytes, now));
            return bytes;
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("Failed to measure shard {}, probably because a file was just deleted", shard.name(), e);
            return known == null ? 0 : known.bytes();
        }
    }
}
