/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorummq.control.backup.BackupProgress;
import io.quorummq.control.configuration.LiveConfiguration;
import io.quorummq.control.configuration.ReplicatedRevision;
import io.quorummq.control.layout.MetadataPropagation;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.leadership.FirstElection;
import io.quorummq.control.leadership.LeaderBalancer;
import io.quorummq.control.leadership.LeaderDirectory;
import io.quorummq.control.leadership.TransferHandler;
import io.quorummq.control.metadata.BrokerConfigFingerprint;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.metadata.FeatureLevelMonitor;
import io.quorummq.control.metadata.LastLeaderRecord;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.outbox.OutboxCommandHandler;
import io.quorummq.control.placement.MoveExecutor;
import io.quorummq.control.placement.NewShardCheck;
import io.quorummq.control.placement.NodeReporter;
import io.quorummq.control.placement.PlacementCommandHandler;
import io.quorummq.control.placement.PlacementCoordinator;
import io.quorummq.control.placement.ShardCommandHandler;
import io.quorummq.control.placement.planner.ClusterState;
import io.quorummq.control.placement.tenant.TenantPlacement;
import io.quorummq.control.protocol.AutoSplitStatus;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.MachineInfo;
import io.quorummq.control.protocol.MemoryStatus;
import io.quorummq.control.protocol.OutboxListing;
import io.quorummq.control.recovery.ShardRecoveryHandler;
import io.quorummq.control.replica.DataReplicas;
import io.quorummq.control.replica.ManagedReplica;
import io.quorummq.control.replica.ReplicaContext;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.NodeServices;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.DataDirectory;
import io.quorummq.control.shard.ReplicaMarker;
import io.quorummq.control.shard.ReplicaSpec;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.ShardEngine;
import io.quorummq.control.shard.Shards;
import io.quorummq.control.split.SplitCommandHandler;
import io.quorummq.control.split.Splits;
import io.quorummq.control.status.ClusterReports;
import io.quorummq.control.status.ClusterStatusCollector;
import io.quorummq.control.status.LocalStatusProvider;
import io.quorummq.control.status.ReplicaVerifier;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.PeerServiceRegistry;
import io.quorummq.replication.snapshot.DiskSpace;
import io.quorummq.replication.store.StoreSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** One run of a node: the real services of the control plane, connected as {@code NodeAssembly} connects them. */
final class SimulatedProcess {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final Duration HEAL_AFTER = Duration.ofSeconds(10);
    private static final Duration BALANCE_AFTER = Duration.ofSeconds(4);
    private static final StoreSettings SMALL_BLOCKS = new StoreSettings(512, 64);
    private static final MachineInfo MACHINE =
            new MachineInfo(0, 0, "", new MemoryStatus(0, 0, "clear"), "simulated", null);

    final SimulatedScheduler scheduler;
    final Shards shards = new Shards();
    final ReplicatedLayout layout;
    final ReplicatedRevision revisions;
    final TenantPlacement tenants;
    final PeerClient peers;
    private final SimulatedCluster cluster;
    private final SimulatedNode node;

    private final DataDirectory data;
    private final ClusterFiles files =
            new ClusterFiles(() -> shards.metadata().state().store());
    private final Splits splits;
    private final DataReplicas dataReplicas;
    private final LeaderDirectory leaders;
    private final NodeServices services;
    private final Replica first;
    private final List<SimulatedMember> members = new ArrayList<>();

    SimulatedProcess(SimulatedCluster cluster, SimulatedNode node) {
        this.cluster = cluster;
        this.node = node;
        var self = node.label();
        scheduler = new SimulatedScheduler(cluster.loop);
        peers = cluster.network.clientOf(node, scheduler);
        data = new SimulatedDataDirectory(node, scheduler, cluster.checker);
        layout = new ReplicatedLayout(files, data.file("layout"));
        revisions = new ReplicatedRevision(files, data.file("revision"));
        first = new Replica(0);
        first.create();
        shards.add(first.shard);
        splits = new Splits(
                self,
                shards,
                layout,
                peers,
                data,
                new DiskSpace(data::usableBytes, 1),
                new SimulatedSplitEngine(),
                new BackupProgress(scheduler::nanoTime),
                () -> dataReplicas().update(),
                scheduler);
        var newShardCheck =
                new NewShardCheck(shards, address -> () -> {}, peers, new MemoryBudget(1L << 30), null, scheduler);
        var firstElection = new FirstElection(shards, peers, scheduler);
        dataReplicas = new DataReplicas(
                new ReplicaContext(data, node, layout, splits, peers, scheduler),
                shards,
                Replica::new,
                newShardCheck,
                firstElection,
                node::isDiskFull);
        leaders = new LeaderDirectory(self, shards, () -> !node.isDiskFull(), peers, scheduler);
        tenants = new TenantPlacement(shards, layout, id -> Optional.empty(), scheduler);
        var list = new ArrayList<NodeService>(
                List.of(layout, newShardCheck, dataReplicas, splits, leaders, firstElection, tenants));
        list.add(new EmptyOutboxes());
        list.addAll(decisions(newShardCheck));
        services = new NodeServices(list, shards, new SimpleMeterRegistry());
    }

    private List<NodeService> decisions(NewShardCheck newShardCheck) {
        var self = node.label();
        var propagation = new MetadataPropagation(first.shard, layout, peers, scheduler, () -> {
            dataReplicas.update();
            leaders.check();
            splits.check();
        });
        var placement = new PlacementCoordinator(
                self,
                first.shard,
                layout,
                propagation,
                peers,
                new ClusterState.Limits(HEAL_AFTER, 90, 0),
                cluster.loop::newId,
                scheduler::nanoTime);
        var splitCommands = new SplitCommandHandler(shards, layout, newShardCheck, placement, propagation, peers);
        var reports = new ClusterReports(
                self,
                shards,
                layout,
                this::collectorOf,
                new ReplicaVerifier(self, peers),
                splitCommands::lastSplit,
                Optional::empty,
                peers);
        var levels = new FeatureLevelMonitor(
                new ReplicatedFeatureLevel(files, ReplicatedFeatureLevel.OWN), this::levelRaiser, reports::status);
        var balancer = new LeaderBalancer(self, shards, layout, reports::status, BALANCE_AFTER, scheduler::nanoTime);
        return List.of(
                new LiveConfiguration(
                        self,
                        revisions,
                        new SimulatedSettings(revisions),
                        layout,
                        shards,
                        peers,
                        cluster.loop::instant,
                        scheduler),
                propagation,
                new TransferHandler(peers, scheduler),
                balancer,
                placement,
                new PlacementCommandHandler(
                        first.shard, layout, placement, now -> new AutoSplitStatus(false, List.of(), List.of())),
                new MoveExecutor(self, shards, layout, peers),
                new NodeReporter(
                        self,
                        cluster.loop.newId(),
                        shards,
                        layout,
                        data,
                        16,
                        dataReplicas::replicaId,
                        () -> false,
                        scheduler),
                new ShardCommandHandler(shards, layout, newShardCheck, placement, propagation, balancer),
                splitCommands,
                levels,
                new ShardRecoveryHandler(cluster.loop::newId, data, shards, layout, propagation, peers, scheduler),
                reports);
    }

    private Optional<IntFunction<CompletableFuture<Void>>> levelRaiser() {
        return first.shard.serving().filter(leader -> cluster.isUpgraded).map(leader -> level -> {
            var record = new LastLeaderRecord(node.label(), new BrokerConfigFingerprint("", 0), level, 0);
            try {
                return leader.files().replace(ClusterFiles.CONFIGURATION, StandardCharsets.UTF_8.encode(record.text()));
            } catch (IOException fenced) {
                return CompletableFuture.failedFuture(fenced);
            }
        });
    }

    private DataReplicas dataReplicas() {
        return dataReplicas;
    }

    private NodeServices services() {
        return services;
    }

    private boolean isHolder(int shard, String label) {
        return shard == 0 || layout.current().dataShard(shard).holders().contains(label);
    }

    private ClusterStatusCollector collectorOf(Shard shard) {
        var own = new LocalStatusProvider(
                node,
                shard,
                label -> isHolder(shard.number(), label),
                new ReplicatedFeatureLevel(files, ReplicatedFeatureLevel.OWN),
                () -> 0.0,
                () -> MACHINE,
                () -> shard.activationState().stream().toList(),
                List::of);
        return new ClusterStatusCollector(CLUSTER, own, List::of, peers);
    }

    void start() {
        try {
            first.open(node.self().id(), node.initialMembers(), RaftMember.StartupMode.FIRST_START);
            dataReplicas.open();
            leaders.check();
            scheduler.schedule(cluster.loop.millis(0, 1000), this::runPeriodicTasks);
        } catch (IOException | ConfigurationException e) {
            cluster.loop.require(
                    node.isDiskFull(), Invariant.NO_UNEXPECTED_FAILURE, () -> node + " cannot start: " + e);
            node.crash();
        }
    }

    private void runPeriodicTasks() {
        scheduler.schedule(Duration.ofSeconds(1), this::runPeriodicTasks);
        for (var task : services.periodicTasks()) {
            if (scheduler.isAlive()) {
                task.action().run();
            }
        }
    }

    /** Closes the services, which announces the shutdown, and then ends the process. */
    void stop() {
        scheduler.execute(() -> {
            services.close();
            if (scheduler.isAlive()) {
                node.crash();
            }
        });
    }

    void kill() {
        scheduler.end();
        members.forEach(SimulatedMember::close);
    }

    /** Handles a call from another node, or returns empty if nothing listens on the port. */
    Optional<CompletableFuture<byte[]>> receive(NodeAddress address, String service, byte[] request) {
        if (!service.equals(ClusterRequest.SERVICE)) {
            return Optional.of(CompletableFuture.completedFuture(new byte[0])); // The check of a new shard's port.
        }
        return shards.all().stream()
                .filter(shard ->
                        shard.address().equals(address) && shard.running().isPresent())
                .findAny()
                .map(shard ->
                        CompletableFuture.completedFuture(request).thenComposeAsync(shard.commands()::call, scheduler));
    }

    /** Responds to the command with which a split checks that a shard serves. */
    private static final class EmptyOutboxes implements NodeService {
        @Override
        public List<CommandHandler<?, ?>> commands() {
            return List.of(CommandHandler.immediate(
                    OutboxCommandHandler.OF_ONE_SHARD,
                    (request, context) -> new OutboxListing(List.of(), 0, List.of())));
        }
    }

    /** Does for a simulated group and engine what {@code ShardReplica} does for the real ones. */
    private final class Replica implements ManagedReplica {
        private final Shard shard;

        Replica(int number) {
            var port = new PeerPort(new PeerServiceRegistry(CLUSTER, scheduler), null);
            shard = new Shard(
                    new ReplicaSpec(
                            number,
                            CLUSTER,
                            data,
                            SMALL_BLOCKS,
                            node.self().peerAddress(),
                            port,
                            Duration.ofSeconds(1)),
                    cluster.loop::instant,
                    this::engine,
                    () -> isHolder(number, node.label()),
                    command -> services().handlerOf(command),
                    peers,
                    scheduler);
        }

        private ShardEngine engine(LeaderFiles leader) throws Exception {
            if (cluster.unloadableShards.contains(shard.number())) {
                leader.fence("the engine failed to start");
                throw new IOException("this version cannot load shard " + shard.number());
            }
            if (shard.number() == 0 && leader.find(ClusterFiles.LAYOUT).isEmpty()) {
                scheduler.await(layout.update(leader, cluster::initialLayout), Duration.ofMinutes(1));
            }
            splits.beforeEngineStart(shard, leader);
            return new SimulatedEngine(
                    cluster,
                    shard.number(),
                    leader,
                    scheduler.newPool("engine", 1, Integer.MAX_VALUE),
                    revisions.forNewLeader(leader));
        }

        @Override
        public Shard shard() {
            return shard;
        }

        @Override
        public void create() {
            shard.createReplica(0);
        }

        @Override
        public void open(UUID id, List<Member> founders, RaftMember.StartupMode mode) throws IOException {
            shard.open(
                    () -> {
                        var storage = new RaftStorage(
                                cluster.group(
                                        shard.number(),
                                        ReplicaMarker.read(data, shard.number()).generation()),
                                id,
                                founders.stream()
                                        .map(shard::replicaOn)
                                        .sorted(Comparator.comparing(Member::label))
                                        .toList());
                        var member = new SimulatedMember(cluster, node, scheduler, shard, storage);
                        members.add(member);
                        return member;
                    },
                    mode);
        }
    }
}
