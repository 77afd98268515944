/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.control.configuration.AppliedConfiguration;
import io.quorummq.control.layout.AutoSplitState;
import io.quorummq.control.layout.PlacementPolicy;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.leadership.TransferHandler;
import io.quorummq.control.membership.LocalNodeIdentity;
import io.quorummq.control.metadata.ClusterCredentials;
import io.quorummq.control.metadata.LeaderInitializer;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.outbox.PeerShardTransport;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.MachineInfo;
import io.quorummq.control.routing.ClientRouter;
import io.quorummq.control.shard.ActiveBroker;
import io.quorummq.control.shard.ReplicaSpec;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.split.Splits;
import io.quorummq.control.status.ClusterStatusCollector;
import io.quorummq.control.status.LocalStatusProvider;
import io.quorummq.control.status.ReplicaVerifier;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.push.PushListener;
import io.quorummq.node.PeriodicTaskRunner.PeriodicTask;
import io.quorummq.node.monitoring.AcceptorMonitor;
import io.quorummq.node.monitoring.ClockSkewMonitor;
import io.quorummq.node.monitoring.DiskSpaceMonitor;
import io.quorummq.node.monitoring.LeaderHeapCheck;
import io.quorummq.node.monitoring.PeerLivenessLog;
import io.quorummq.replication.artemis.ReplicatedStorage;
import io.quorummq.replication.consensus.LocalNodeContext;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.identity.AdmissionRecord;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerPort;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Assembles this node's replica of one shard: its Raft group, its broker, and the commands that every shard has. */
final class ShardReplica {
    private final NodeResources node;
    private final NodeComponents shared;
    private final Shard shard;
    private final LeaderHeapCheck heap;
    private final ClusterStatusCollector status;
    private final ReplicaVerifier verifier;
    private final PeerLivenessLog liveness;
    private volatile Optional<String> openFailure = Optional.empty();

    /**
     * The components of the node that every replica uses.
     *
     * @param pushers supplies the listener that delivers a shard's messages to HTTP endpoints
     * @param replicaCount supplies the number of replicas that this node has
     * @param warnings supplies the warnings about the node as a whole, which shard 0 reports
     * @param joining supplies the nodes that are about to join a shard
     */
    record NodeComponents(
            LocalNodeIdentity identity,
            ReplicatedFeatureLevel level,
            ClusterCredentials credentials,
            ReplicatedLayout layout,
            AppliedConfiguration applied,
            LeaderInitializer initializer,
            Splits splits,
            PeerShardTransport transport,
            Gateway gateway,
            ClientRouter router,
            AcceptorMonitor acceptors,
            DiskSpaceMonitor disk,
            ClockSkewMonitor clockSkew,
            Function<Shard, PushListener> pushers,
            IntSupplier replicaCount,
            Supplier<MachineInfo> machine,
            Supplier<List<String>> warnings,
            Function<Shard, List<AdmissionRecord>> joining) {}

    ShardReplica(int number, PeerPort port, NodeResources node, NodeComponents shared) {
        this.node = node;
        this.shared = shared;
        var cluster = node.cluster();
        heap = new LeaderHeapCheck(node.budget());
        shard = new Shard(
                new ReplicaSpec(
                        number,
                        cluster.clusterId(),
                        node.home().data(),
                        node.address(),
                        port,
                        node.settings().raft().electionTimeoutMax()),
                node.wall(),
                this::broker,
                () -> isHolder(number, cluster.self()),
                node.peers().withCallStreams(() -> shared.level().allows(FeatureLevel.CALL_STREAMS)),
                node.threads());
        var own = new LocalStatusProvider(
                shared.identity(),
                shard,
                label -> isHolder(number, label),
                shared.level(),
                shared.clockSkew()::aheadSeconds,
                shared.machine(),
                this::problems,
                number == 0 ? shared.warnings() : List::of);
        status = new ClusterStatusCollector(
                cluster.clusterId(), own, () -> shared.joining().apply(shard), node.peers());
        verifier = new ReplicaVerifier(cluster.self(), shard, node.peers());
        liveness = new PeerLivenessLog(number, shard::lags);
        registerCommands();
    }

    private void registerCommands() {
        var commands = shard.commands();
        var transfers = new TransferHandler(shard, node.peers());
        commands.onReplica(ReplicaVerifier.HASH, verifier::hash);
        commands.onLeader(ClusterRequest.TRANSFER, (request, serving) -> transfers.transfer(request));
        // Shard 0 responds to these two for the whole cluster.
        if (shard.number() > 0) {
            commands.onReplica(ClusterRequest.STATUS, status::of);
            commands.onLeader(ClusterRequest.VERIFY, (request, serving) -> verifier.verify());
        }
    }

    private boolean isHolder(int number, String label) {
        return number == 0
                || shared.layout().current().dataShard(number).holders().contains(label);
    }

    /** Returns the number of replicas that share this node, or that will once it has its share of them. */
    private int replicaCount() {
        var layout = shared.layout().current();
        var cluster = node.cluster();
        var share = layout.policy()
                .evenShare(layout.shardCount() - 1, cluster.nodes().size());
        return Math.max(shared.replicaCount().getAsInt(), 1 + Math.max(share, layout.replicaCountOn(cluster.self())));
    }

    /** Gives this node a replica, without opening it. */
    void create() {
        shard.createReplica(node.settings().scrubBytesPerSecond() / replicaCount());
    }

    /**
     * Joins the Raft group. After a failure, the method can be called again.
     *
     * @param id the UUID under which the replica votes
     * @param founders the nodes that form the group, with their peer endpoints; empty if this node joins it later
     */
    void open(UUID id, List<Member> founders, RaftMember.StartupMode mode) throws IOException {
        var self = shard.replicaOn(shared.identity().self());
        var context = new LocalNodeContext(
                new Member(id, self.label(), self.host(), self.port()),
                node.home().data(),
                shared.disk().space(),
                node.raftSettings(replicaCount()),
                shard.port(),
                node.peers(),
                System::nanoTime,
                shared.disk().halt());
        try {
            shard.open(
                    context,
                    founders.stream().map(shard::replicaOn).toList(),
                    mode,
                    node.settings().copyBytesPerSecond());
            openFailure = Optional.empty();
        } catch (IOException e) {
            openFailure = Optional.of("cannot be opened: " + e.getMessage());
            throw e;
        }
    }

    /** Creates, but does not start, the broker for a new leadership term. */
    private ActiveBroker broker(LeaderFiles files) throws Exception {
        heap.check(files);
        shared.router().update(); // Makes the gateway open its ports, if it has not yet.
        shared.acceptors().requireUsable();
        if (shard.number() == 0) {
            prepareMetadata(files);
        } else {
            shared.initializer().prepareDataShard(files);
        }
        shared.splits().beforeEngineStart(shard, files);
        var broker = new ActiveBroker(
                shared.applied().forNewLeader(shard.number(), files),
                node.budgetPerShard(replicaCount()),
                node.alarm(),
                new ReplicatedStorage(files, shard.id().groupId(), node.home().data()),
                shared.credentials(),
                shard.queueClock(),
                node.random(),
                featureLevel());
        broker.serveBehind(shared.gateway(), shard.number());
        broker.outboxes().connect(shared.transport());
        broker.pushTo(shared.pushers().apply(shard));
        return broker;
    }

    private void prepareMetadata(LeaderFiles files) throws Exception {
        var initialShards = node.settings().initialShards();
        if (LeaderInitializer.isNewCluster(files)) {
            var founders = shared.identity().initialMembers();
            var policy = PlacementPolicy.EVERY_NODE
                    .withCopies(PlacementPolicy.COPIES_MIN)
                    .withAutoSplit(AutoSplitState.OFF.turned(true));
            shared.layout()
                    .update(files, layout -> layout.withPolicy(none -> policy).withShardCount(initialShards, founders))
                    .get();
        }
        shared.initializer().prepare(files);
        if (shared.applied().hasPermissions()) {
            shared.credentials().warnAboutUnrestrictedCredentials();
        }
    }

    /** A data shard exists only at the level that has shards, whatever this node's replica of shard 0 has applied. */
    private FeatureLevel featureLevel() {
        var level = shared.level();
        return shard.number() == 0 ? level : needed -> needed <= FeatureLevel.SHARDS || level.allows(needed);
    }

    /** Returns the tasks that must run periodically. */
    List<PeriodicTask> periodicTasks() {
        return List.of(
                new PeriodicTask("check engine health", shard.leaderBroker()::stepDownIfEngineStopped),
                new PeriodicTask("check peer liveness", liveness::check),
                new PeriodicTask("repair replica files", shard::repairFilesIfNeeded));
    }

    /** Returns descriptions of this replica's current problems. */
    private List<String> problems() {
        return Stream.of(
                        openFailure,
                        heap.problem(),
                        shared.acceptors().problem(),
                        shard.activationState(),
                        shared.disk().problem(),
                        shard.damage())
                .flatMap(Optional::stream)
                .toList();
    }

    Shard shard() {
        return shard;
    }

    ClusterStatusCollector status() {
        return status;
    }

    ReplicaVerifier verifier() {
        return verifier;
    }
}
