/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.recovery.LogShipper;
import io.quorummq.control.shard.Shards;
import io.quorummq.control.site.SiteCommand;
import io.quorummq.core.Audit;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.archive.HistoryDivergedException;
import io.quorummq.replication.identity.NodeLabel;
import io.quorummq.replication.peer.ClusterIds;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Executes the requests that a standby and the command line send to the standby port of a primary. */
record PrimaryCommands(
        SiteFiles files,
        Shards shards,
        ReplicatedLayout layout,
        ReplicatedFeatureLevel level,
        LogShipper shipper,
        PeerClient peers) {
    List<PeerService> services() {
        return List.of(
                SiteCommand.LOG.handledBy(this::read),
                SiteCommand.COPY.handledBy(this::copy),
                SiteCommand.RESUME.handledBy(resumption -> {
                    files.update(state -> state.resumed(resumption));
                    return Empty.INSTANCE;
                }),
                SiteCommand.SEAL.handledBy(this::seal));
    }

    private byte[] read(SiteCommand.LogRequest request) throws Exception {
        var standby = files.state().other().cluster();
        if (!request.cluster().equals(standby)) {
            throw new PeerRejectedException("its standby is cluster " + ClusterIds.shortForm(standby) + ", not cluster "
                    + ClusterIds.shortForm(request.cluster()));
        }
        if (request.level() < level.current()) {
            throw new PeerRejectedException("the primary is at feature level " + level.current()
                    + ", but the standby supports only level " + request.level() + ": upgrade the standby");
        }
        if (request.indexes().size() > ReplicationSettings.SHARDS_MAX) {
            throw new PeerRejectedException("the request names "
                    + request.indexes().size() + " shards; allowed: at most " + ReplicationSettings.SHARDS_MAX);
        }
        try {
            return shipper.sourceFor("standby node " + NodeLabel.checked(request.node()))
                    .read(request.indexes(), request.lastWrites())
                    .encode();
        } catch (HistoryDivergedException e) {
            return e.encode();
        }
    }

    /** Passes on nothing but the requests that read a shard, and only to the nodes of this cluster. */
    private byte[] copy(SiteCommand.CopyRequest request) throws Exception {
        var shard = shards.find(request.shard())
                .orElseThrow(() -> new PeerRejectedException("it does not know shard " + request.shard() + " yet"));
        if (!List.of("snapshot-" + shard.name(), "log-" + shard.name()).contains(request.service())) {
            throw new PeerRejectedException("a standby cannot call service " + LineSanitizer.of(request.service(), 64));
        }
        var replica = Optional.ofNullable(request.replica())
                .or(shard::leaderAddress)
                .filter(address -> shards.metadata().members().stream()
                        .anyMatch(node -> shard.addressOn(node.peerAddress()).equals(address)))
                .orElseThrow(() -> new PeerRejectedException("it knows no such replica of shard " + shard.name()));
        return peers.call(
                        replica,
                        request.service(),
                        Base64.getDecoder().decode(request.request()),
                        SiteCommand.COPY.timeout())
                .get();
    }

    /** Shard 0 comes first in both directions. Its seal stops new shards, and tells the nodes whether they are sealed. */
    private boolean seal(SiteCommand.Seal request) throws Exception {
        var id = request.id() == null ? null : UUID.fromString(request.id()).toString();
        if (id != null && files.state().seal() == null) {
            layout.current().requireNoRunningSplit();
        }
        var call = Call.of(ShardSeal.STEP, new SiteCommand.Seal(id, request.loss()));
        if (!step(0, call).get()) {
            return false;
        }
        var steps = IntStream.range(1, layout.current().shardCount())
                .mapToObj(shard -> step(shard, call))
                .toList();
        var isDone = !Futures.allOf(steps).get().contains(false);
        if (isDone) {
            Audit.log(
                    "somebody (standby command)",
                    id == null ? "unsealed the cluster" : "sealed the cluster for a switchover");
        }
        return isDone;
    }

    private CompletableFuture<Boolean> step(int shard, Call<Boolean> call) {
        return shipper.leaderOf(shard)
                .map(leader -> call.sendTo(peers, leader).exceptionally(leaderChanged -> false))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }
}
