/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.control.layout.AutoSplitState;
import io.quorummq.control.layout.PlacementPolicy;
import io.quorummq.control.membership.LocalNodeIdentity;
import io.quorummq.control.metadata.LeaderInitializer;
import io.quorummq.control.metadata.OldNodeCheck;
import io.quorummq.control.outbox.PeerShardTransport;
import io.quorummq.control.placement.tenant.TenantCreationTimes;
import io.quorummq.control.recovery.RestorePause;
import io.quorummq.control.recovery.ShardHistory;
import io.quorummq.control.recovery.WriteGapRecorder;
import io.quorummq.control.replica.ManagedReplica;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.ActiveBroker;
import io.quorummq.control.shard.LeaderBrokerLifecycle;
import io.quorummq.control.shard.ReplicaSpec;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.ShardCommands;
import io.quorummq.control.shard.ShardEngine;
import io.quorummq.control.shard.Shards;
import io.quorummq.control.split.Splits;
import io.quorummq.node.monitoring.DiskSpaceMonitor;
import io.quorummq.node.monitoring.LeaderHeapCheck;
import io.quorummq.node.monitoring.PeerLivenessLog;
import io.quorummq.node.standby.PrimarySite;
import io.quorummq.replication.artemis.ReplicatedStorage;
import io.quorummq.replication.consensus.LocalNodeContext;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.rest.push.Pusher;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Assembles this node's replica of one shard: its Raft group and its broker. */
final class ShardReplica implements ManagedReplica {
    private final NodeResources node;
    private final NodeComponents shared;
    private final Shard shard;
    private final LeaderHeapCheck heap;

    private final PeerLivenessLog liveness;
    private volatile Optional<String> openFailure = Optional.empty();

    /** The components of the node that every replica uses. */
    record NodeComponents(
            Shards shards,
            ShardCommands.Handlers handlers,
            LocalNodeIdentity identity,
            ClusterMetadata metadata,
            ClientPorts ports,
            Splits splits,
            PeerShardTransport transport,
            Pusher pusher,
            DiskSpaceMonitor disk,
            OldNodeCheck oldNodes,
            Supplier<PrimarySite> site) {}

    ShardReplica(int number, PeerPort port, NodeResources node, NodeComponents shared) {
        this.node = node;
        this.shared = shared;
        var cluster = node.cluster();
        heap = new LeaderHeapCheck(node.budget());
        shard = new Shard(
                new ReplicaSpec(
                        number,
                        cluster.clusterId(),
                        node.data(),
                        StoreSettings.DEFAULT,
                        node.address(),
                        port,
                        node.settings().raft().electionTimeoutMax()),
                node.wall(),
                new LeaderBrokerLifecycle.BrokerPreparer() {
                    @Override
                    public ShardEngine prepare(LeaderFiles files) throws Exception {
                        return broker(files);
                    }

                    @Override
                    public boolean isSealed(LeaderFiles files) throws IOException {
                        return shared.site().get().isHandedOver(number, files);
                    }
                },
                () -> isHolder(number, cluster.self()),
                shared.handlers(),
                node.peers(),
                node.scheduler());

        liveness = new PeerLivenessLog(number, shard::lags);
    }

    /** Returns whether the layout lists a replica of the shard on a node. */
    boolean isHolder(int number, String label) {
        return number == 0
                || shared.metadata()
                        .layout()
                        .current()
                        .dataShard(number)
                        .holders()
                        .contains(label);
    }

    /** Returns the number of replicas that share this node, or that will once it has its share of them. */
    private int replicaCount() {
        var layout = shared.metadata().layout().current();
        var cluster = node.cluster();
        var share = layout.policy()
                .evenShare(layout.shardCount() - 1, cluster.nodes().size());
        return Math.max(shared.shards().replicaCount(), 1 + Math.max(share, layout.replicaCountOn(cluster.self())));
    }

    @Override
    public void create() {
        shard.createReplica(node.settings().scrubBytesPerSecond() / replicaCount());
    }

    @Override
    public void open(UUID id, List<Member> founders, RaftMember.StartupMode mode) throws IOException {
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
                    () -> {
                        var member = new RaftMember(
                                context,
                                shard.id(),
                                founders.stream().map(shard::replicaOn).toList(),
                                shard.state(),
                                shard.clock(),
                                shard.leaderBroker());
                        member.limitJoinRate(node.settings().copyBytesPerSecond());
                        return member;
                    },
                    mode);
            openFailure = Optional.empty();
        } catch (IOException e) {
            openFailure = Optional.of("cannot be opened: " + e.getMessage());
            throw e;
        }
    }

    /** Creates, but does not start, the broker for a new leadership term. */
    private ActiveBroker broker(LeaderFiles files) throws Exception {
        shared.oldNodes().requireNoOldNodes();
        heap.check(files);
        WriteGapRecorder.recordNewLeader(files, shard);
        shared.ports().router().update(); // Makes the gateway open its ports, if it has not yet.
        shared.ports().acceptors().requireUsable();
        if (shard.number() == 0) {
            prepareMetadata(files);
        } else {
            shared.metadata().initializer().prepareDataShard(files);
        }
        shared.splits().beforeEngineStart(shard, files);
        var broker = new ActiveBroker(
                shared.metadata().applied().forNewLeader(shard.number(), files),
                node.budgetPerShard(replicaCount()),
                node.alarm(),
                new ReplicatedStorage(
                                files,
                                shard.id().groupId(),
                                node.home().data(),
                                new ShardHistory(shared.shards())
                                        .firstStorageId(
                                                files, shard, node.wall().instant()))
                        .fullWhile(
                                shard.raft()::isMajorityFull,
                                shared.disk().space().compactionBytes()),
                shared.metadata().credentials(),
                shard.queueClock(),
                node.random(),
                shared.metadata().level());
        broker.use(node.plugins().all());
        broker.serveBehind(shared.ports().gateway(), shard.number());
        shared.transport().connect(broker, shard.number(), files);
        broker.lastLoss(ShardHistory.lastLoss(files, shard.cluster()));
        broker.currentTenants(TenantCreationTimes.expectedOn(shard.number(), files, shared.shards()));
        RestorePause.apply(shard.number(), files, broker);
        broker.pushTo(shared.pusher().withClock(shard.queueClock()));
        return broker;
    }

    private void prepareMetadata(LeaderFiles files) throws Exception {
        var initialShards = node.settings().initialShards();
        if (LeaderInitializer.isNewCluster(files)) {
            var founders = shared.identity().initialMembers();
            var policy = PlacementPolicy.EVERY_NODE
                    .withCopies(PlacementPolicy.COPIES_MIN)
                    .withAutoSplit(AutoSplitState.OFF.turned(true));
            shared.metadata()
                    .layout()
                    .update(files, layout -> layout.withPolicy(none -> policy).withShardCount(initialShards, founders))
                    .get();
        }
        var level = shared.metadata().initializer().prepare(files);
        shared.metadata().permissions().beforeEngineStart(files, level);
    }

    /** Returns the tasks that must run periodically. */
    List<PeriodicTask> periodicTasks() {
        var ofShard = " of shard " + shard.name();
        return List.of(
                new PeriodicTask("check the engine" + ofShard, shard.leaderBroker()::stepDownIfEngineStopped),
                new PeriodicTask("check the peers" + ofShard, liveness::check),
                new PeriodicTask("repair the files" + ofShard, shard::repairFilesIfNeeded));
    }

    /** Returns descriptions of this replica's current problems. */
    List<String> problems() {
        return Stream.of(
                        openFailure,
                        heap.problem(),
                        shared.ports().acceptors().problem(),
                        shard.activationState(),
                        shared.disk().problem(),
                        shard.damage())
                .flatMap(Optional::stream)
                .toList();
    }

    @Override
    public Shard shard() {
        return shard;
    }
}
