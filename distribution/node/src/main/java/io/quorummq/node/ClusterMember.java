/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.admin.Metrics;
import io.quorummq.admin.console.ReplicatedSessionStore;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.UserMigration;
import io.quorummq.control.configuration.AppliedConfiguration;
import io.quorummq.control.configuration.LiveConfiguration;
import io.quorummq.control.credential.CredentialCommandHandler;
import io.quorummq.control.credential.LoginMoveCheck;
import io.quorummq.control.layout.LayoutLoginRouting;
import io.quorummq.control.layout.MetadataPropagation;
import io.quorummq.control.layout.PlacementPolicy;
import io.quorummq.control.layout.ReplicaMove;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.leadership.LeaderBalancer;
import io.quorummq.control.membership.CertificateRenewalHandler;
import io.quorummq.control.membership.ClusterCommandHandler;
import io.quorummq.control.membership.ClusterConfigUpdater;
import io.quorummq.control.membership.IdentityService;
import io.quorummq.control.membership.JoinCoordinator;
import io.quorummq.control.membership.LocalNodeIdentity;
import io.quorummq.control.metadata.BrokerConfigFingerprint;
import io.quorummq.control.metadata.ClusterCredentials;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.metadata.FeatureLevelMonitor;
import io.quorummq.control.metadata.LeaderInitializer;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.outbox.OutboxCommandHandler;
import io.quorummq.control.outbox.PeerShardTransport;
import io.quorummq.control.placement.NewShardCheck;
import io.quorummq.control.placement.ShardCommandHandler;
import io.quorummq.control.placement.tenant.UsageExchange;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.MachineInfo;
import io.quorummq.control.protocol.MemoryStatus;
import io.quorummq.control.routing.ClientRouter;
import io.quorummq.control.routing.GatewayMeters;
import io.quorummq.control.routing.RelayPortService;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.ShardCommands;
import io.quorummq.control.shard.Shards;
import io.quorummq.control.split.SplitCommandHandler;
import io.quorummq.control.split.Splits;
import io.quorummq.control.status.ClusterReports;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.memory.HeapTooSmallException;
import io.quorummq.core.push.PushListener;
import io.quorummq.node.PeriodicTaskRunner.PeriodicTask;
import io.quorummq.node.monitoring.AcceptorMonitor;
import io.quorummq.node.monitoring.CertificateExpiryMonitor;
import io.quorummq.node.monitoring.ClockSkewMonitor;
import io.quorummq.node.monitoring.DiskSpaceMonitor;
import io.quorummq.node.monitoring.ReplicationMeters;
import io.quorummq.node.monitoring.TlsMonitor;
import io.quorummq.node.warmup.LeaderWarmup;
import io.quorummq.replication.ReplicationPlugin;
import io.quorummq.replication.consensus.HaltHandler;
import io.quorummq.replication.identity.AdmissionRecord;
import io.quorummq.replication.identity.AdmissionService;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.store.Store;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the components that make this node a member of its cluster: its identity, its gateway, the cluster's
 * metadata, the disk and clock monitors, and its replicas. An instance can be opened and closed only once.
 */
public final class ClusterMember implements AutoCloseable {
    private final NodeResources node;
    private final InstanceDirectory home;
    private final ClusterConfiguration cluster;
    private final Shards shards = new Shards();
    private final LocalNodeIdentity identity;
    private final DiskSpaceMonitor disk;
    private final ReplicatedFeatureLevel level;
    private final ClusterCredentials credentials;
    private final NodeLogins logins;
    private final ReplicatedLayout layout;
    private final AppliedConfiguration applied;
    private final LeaderInitializer duties;
    private final LiveConfiguration liveConfiguration;
    private final Splits splits;
    private final Gateway gateway;
    private final RelayPortService relayPort;
    private final ClientRouter router;
    private final AcceptorMonitor acceptors;
    private final ClockSkewMonitor clockWatch;
    private final ShardReplica metadata;
    private final NewShardCheck newShardCheck;
    private final DataReplicas dataReplicas;
    private final MetadataPropagation propagation;
    private final NodeBackups backups;
    private final ReplicaPlacement placement;
    private final JoinCoordinator joinCoordinator;
    private final ClusterReports reports;
    private final LeaderBalancer balancer;
    private final CertificateExpiryMonitor certificateWatch;
    private final TlsMonitor tlsMonitor;
    private final FeatureLevelMonitor levelWatch;
    private final ReplicatedSessionStore sessions;
    private final CmqEndpointDirectory cmqEndpoints;
    private final List<PeriodicTask> nodeTasks;
    private @Nullable Function<Shard, PushListener> pushers;
    private volatile String console = "";

    /**
     * Creates the components without starting them.
     *
     * @throws ConfigurationException if the instance's cluster configuration is invalid
     */
    ClusterMember(NodeResources node) {
        this.node = node;
        home = node.home();
        cluster = node.cluster();
        var configuration = node.configuration();
        var peers = node.peers();
        var port = node.newPeerPort();
        identity = new LocalNodeIdentity(
                cluster, address(), new IdentityFiles(home.data()), port, peers, node.threads(), node.random());
        disk = new DiskSpaceMonitor(shards, home.data(), configuration, HaltHandler.process());
        var files = new ClusterFiles(this::metadataStore);
        applied = new AppliedConfiguration(files, home.configurationFiles(), configuration);
        level = new ReplicatedFeatureLevel(files, ReplicatedFeatureLevel.OWN);
        credentials = new ClusterCredentials(files, new DurableFile(home.credentials()));
        logins = new NodeLogins(node, applied::effective, credentials, level);
        layout = new ReplicatedLayout(files, new DurableFile(home.data().resolve("layout")));
        duties = leaderInitializer(files);
        liveConfiguration = new LiveConfiguration(cluster.self(), home.configurationFiles(), applied, shards, duties);
        splits = new Splits(
                cluster.self(),
                shards,
                layout,
                peers,
                home.data(),
                disk.space(),
                Math.toIntExact(configuration.journalFileBytes()),
                System::nanoTime);
        var relay = node.relaySettings();
        gateway = new Gateway(configuration, node.budget(), System::nanoTime);
        relayPort = new RelayPortService(gateway, relay, peers);
        router = new ClientRouter(() -> layout.current().shardCount(), gateway, relayPort, System::nanoTime);
        acceptors = new AcceptorMonitor(configuration.acceptors(), gateway);
        clockWatch = new ClockSkewMonitor(
                cluster.self(), () -> shards.metadata().clock().clockSkewMillis());
        certificateWatch = new CertificateExpiryMonitor(cluster.self(), node.tls(), node.wall());
        tlsMonitor = new TlsMonitor(cluster.self(), node.wall());
        var shared = sharedComponents();
        metadata = new ShardReplica(0, port, node, shared);
        metadata.create();
        var shard = metadata.shard();
        shards.add(shard);
        shards.forEachCurrentAndFuture(added -> {
            added.services().add(relayPort);
            router.add(added);
        });
        gateway.routeByLogin(
                new LayoutLoginRouting(layout, credentials, shard.id().groupId()));
        newShardCheck = new NewShardCheck(shards, node.newPeerPort(), peers, node.budget());
        dataReplicas = new DataReplicas(node, shared, shards, newShardCheck);
        propagation = new MetadataPropagation(shard, layout, peers, node.threads(), this::actOnMetadata);
        backups = new NodeBackups(node, shared, shards);
        placement = new ReplicaPlacement(node, shared, shards, dataReplicas, propagation, backups::isAdvancing);
        joinCoordinator = new JoinCoordinator(shard, peers);
        reports = new ClusterReports(cluster.self(), shards, layout, metadata.status(), metadata.verifier(), peers);
        balancer = new LeaderBalancer(
                cluster.self(),
                shards,
                layout,
                reports::status,
                node.settings().leaderBalanceDelay(),
                System::nanoTime);
        levelWatch = new FeatureLevelMonitor(level, this::levelRaiser, metadata.status()::collect);
        sessions = new ReplicatedSessionStore(files, shard.commands()::execute, node.wall());
        cmqEndpoints = new CmqEndpointDirectory(address(), shard::otherAddresses, peers);
        shard.services()
                .add(new AdmissionService(cluster.clusterId(), joinCoordinator))
                .add(new IdentityService(identity::uuid))
                .add(cmqEndpoints);
        shared.transport().register();
        registerClusterCommands(shard.commands());
        nodeTasks = nodeTasks();
    }

    private void actOnMetadata() {
        dataReplicas.update();
        placement.leaders().check();
        splits.check();
    }

    private Store metadataStore() {
        return shards.find(0)
                .orElseThrow(() -> new IllegalStateException("shard 0 has not been created yet"))
                .state()
                .store();
    }

    private LeaderInitializer leaderInitializer(ClusterFiles files) {
        var configuration = node.configuration();
        var properties = configuration.clusterWideProperties();
        var journalFileBytes = configuration.journalFileBytes();
        var whole =
                BrokerConfigFingerprint.of(home.brokerXml(), configuration.included(), properties, journalFileBytes);
        var remainder = BrokerConfigFingerprint.ofRestartSections(applied.ownDocument(), properties, journalFileBytes);
        return new LeaderInitializer(
                cluster.self(),
                () -> applied.current().isPresent() ? remainder : whole,
                files,
                credentials,
                new UserMigration(
                                home,
                                node.random(),
                                credentials.externalLogins().isEnabled())
                        .users(),
                level.maxSupported());
    }

    private ShardReplica.NodeComponents sharedComponents() {
        return new ShardReplica.NodeComponents(
                identity,
                level,
                credentials,
                layout,
                applied,
                duties,
                splits,
                new PeerShardTransport(shards, layout, node.peers()),
                gateway,
                router,
                acceptors,
                disk,
                clockWatch,
                shard ->
                        Objects.requireNonNull(pushers, "pushTo was not called").apply(shard),
                shards::replicaCount,
                this::machine,
                this::warnings,
                shard -> shard.number() == 0 ? joinCoordinator.pendingAdmissions() : arriving(shard));
    }

    /** Returns the node to which a replica of a data shard is moving, for the status. */
    private List<AdmissionRecord> arriving(Shard shard) {
        return layout.current().dataShard(shard.number()).move().flatMap(ReplicaMove::to).stream()
                .map(target -> new AdmissionRecord(
                        target.label(),
                        target.id(),
                        shard.addressOn(target.peerAddress()),
                        null,
                        AdmissionRecord.State.TAKEN))
                .toList();
    }

    /** Registers the commands that concern the whole cluster. They are sent to shard 0. */
    private void registerClusterCommands(ShardCommands commands) {
        backups.register(commands);
        var splitCommands = new SplitCommandHandler(
                shards, layout, level, newShardCheck, placement.founders(), propagation, node.peers());
        splitCommands.register();
        placement.splitAutomatically(splitCommands);
        new OutboxCommandHandler(shards, layout, level).register();
        splits.register(dataReplicas::update, backups::isAdvancing);
        reports.register(commands, splitCommands::lastSplit);
        new ClusterCommandHandler(
                        cluster.self(), shards.metadata(), joinCoordinator, placement.nodeChanges(), node.peers())
                .register(commands);
        new ShardCommandHandler(shards, layout, level, newShardCheck, placement.founders(), propagation, balancer)
                .register(commands);
        liveConfiguration.register(layout, level, node.peers(), node.wall());
        var loginMoves = new LoginMoveCheck(shards, layout, level);
        loginMoves.register();
        new CredentialCommandHandler(credentials, level, applied::hasPermissions, loginMoves)
                .register(commands, propagation::awaitAllNodes);
        var certificates = new CertificateRenewalHandler(
                cluster.self(),
                () -> ClusterConfiguration.read(home.cluster()).others(),
                home.tls(),
                node.peers(),
                node.random());
        commands.onReplica(ClusterRequest.RENEW, certificates::renew);
        for (var command :
                List.of(ReplicatedSessionStore.BEGIN, ReplicatedSessionStore.FIND, ReplicatedSessionStore.END)) {
            commands.onLeader(command, (request, serving) -> sessions.perform(request, serving.files()));
        }
    }

    /**
     * Determines this node's identity, waiting for other nodes if necessary, and joins the Raft groups. A single node is
     * serving when this method returns; a multi-node cluster may not have leaders yet.
     *
     * @throws ConfigurationException if this node must not start
     */
    void open() {
        // A member of a cluster starts without its TLS files, because the others may need its vote.
        if (cluster.others().isEmpty() && !tlsMonitor.loadFailures().isEmpty()) {
            throw new ConfigurationException(String.join("; ", tlsMonitor.loadFailures()));
        }
        if (new IdentityFiles(home.data()).identity().isEmpty()) {
            var replicas = 1
                    + PlacementPolicy.EVERY_NODE
                            .withCopies(PlacementPolicy.COPIES_MIN)
                            .evenShare(
                                    node.settings().initialShards() - 1,
                                    cluster.nodes().size());
            NewShardCheck.heapShortage(node.budget(), replicas).ifPresent(shortage -> {
                throw new ConfigurationException(ReplicationPlugin.INITIAL_SHARDS + ": " + shortage);
            });
        }
        try {
            identity.determine();
            if (!cluster.others().isEmpty()) {
                relayPort.open();
            }
            router.start();
            var shard = shards.metadata();
            metadata.open(identity.self().id(), identity.initialMembers(), identity.formation());
            disk.start();
            identity.markStarted();
            if (shard.isSingleMember()) {
                awaitServingAlone();
            } else {
                dataReplicas.open();
                placement.leaders().check();
                new LeaderWarmup(
                                home.data(),
                                node.configuration(),
                                shard.clock(),
                                node.random(),
                                node.settings().rehearsals())
                        .start(shard);
            }
            backups.start();
        } catch (IOException e) {
            throw new ConfigurationException("this node cannot join its cluster: " + e.getMessage(), e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ConfigurationException refused) {
                throw refused;
            }
            if (e.getCause() instanceof HeapTooSmallException tooSmall) {
                throw tooSmall;
            }
            throw new ConfigurationException("this node failed to start its broker: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConfigurationException(
                    "this node was interrupted while starting and did not finish joining its cluster", e);
        }
    }

    private void awaitServingAlone() throws IOException, ExecutionException, InterruptedException {
        shards.metadata().leaderBroker().firstActivation().get();
        levelWatch.check();
        dataReplicas.open();
        for (var shard : shards.dataShards()) {
            if (shard.isSingleMember()) {
                shard.leaderBroker().firstActivation().get();
            }
        }
        router.update();
    }

    /** Returns a function that raises the feature level, or empty if this node is not the leader. */
    private Optional<IntFunction<CompletableFuture<Void>>> levelRaiser() {
        return shards.metadata().serving().map(serving -> next -> duties.raiseLevel(serving.files(), next));
    }

    /**
     * Sets the listeners that deliver a shard's pending messages to HTTP endpoints whenever this node is its leader.
     * Must be called before {@link #open}.
     */
    void pushTo(Function<Shard, PushListener> listeners) {
        pushers = listeners;
    }

    /** Returns the monitor of the TLS ports that clients connect to. */
    TlsMonitor tlsMonitor() {
        return tlsMonitor;
    }

    /** Returns the directory of the nodes' CMQ endpoints. */
    CmqEndpointDirectory cmqEndpoints() {
        return cmqEndpoints;
    }

    /** Returns the store of console sessions. */
    ReplicatedSessionStore sessions() {
        return sessions;
    }

    /** Sets the console URL that this node reports in the cluster status. */
    void announceConsole(URI url) {
        console = url.toString();
    }

    private MachineInfo machine() {
        var data = home.data().toFile();
        return new MachineInfo(data.getUsableSpace(), data.getTotalSpace(), console, MemoryStatus.of(node.alarm()));
    }

    /** Returns the tasks that must run periodically. The list grows when a shard is added. */
    List<PeriodicTask> periodicTasks() {
        var tasks = new ArrayList<>(metadata.periodicTasks());
        dataReplicas.all().forEach(replica -> tasks.addAll(replica.periodicTasks()));
        tasks.addAll(nodeTasks);
        tasks.addAll(placement.periodicTasks());
        return tasks;
    }

    private List<PeriodicTask> nodeTasks() {
        var configurationWatch = new ConfigChangeMonitor(
                home, node.configuration().included(), () -> applied.current().isPresent());
        var nodes = new ClusterConfigUpdater(home.cluster(), cluster, shards.metadata());
        return List.of(
                new PeriodicTask("check for removed credentials", credentials::poll),
                new PeriodicTask("check acceptors", acceptors::check),
                new PeriodicTask(
                        "close connections of vanished nodes",
                        () -> router.closeConnectionsOfVanishedMembers(
                                placement.leaders().unreachableNodes())),
                new PeriodicTask("check certificate expiration", certificateWatch::check),
                new PeriodicTask("reload TLS files", tlsMonitor::check),
                new PeriodicTask("check clock skew", clockWatch::check),
                new PeriodicTask(
                        "check for configuration changes",
                        () -> liveConfiguration.check(configurationWatch.check().isPresent())),
                new PeriodicTask("check feature level", levelWatch::check),
                new PeriodicTask("refresh CMQ endpoints", cmqEndpoints::check),
                new PeriodicTask("process pending admissions", joinCoordinator::advanceAdmissions),
                new PeriodicTask("update cluster member list", nodes::check),
                new PeriodicTask("exchange tenant usage", new UsageExchange(shards, layout)::send),
                new PeriodicTask("save the layout", layout::saveCopy),
                new PeriodicTask("continue a shard split", splits::check),
                new PeriodicTask("open and delete replicas", dataReplicas::update),
                new PeriodicTask("balance leaders", balancer::check));
    }

    /** Registers the metrics for replication and for the local resources that this node needs to participate. */
    void bindTo(Metrics metrics) {
        shards.forEachCurrentAndFuture(shard -> {
            var replication = new ReplicationMeters(shard, metrics.registry(), System::nanoTime);
            replication.refresh();
            metrics.beforeScrape(replication::refresh);
        });
        placement.bindTo(metrics);
        backups.bindTo(metrics.registry());
        logins.bindTo(metrics.registry());
        disk.bindTo(metrics.registry());
        acceptors.bindTo(metrics.registry());
        new GatewayMeters(gateway, router).bindTo(metrics.registry());
        certificateWatch.bindTo(metrics.registry());
        gateway.tls().forEach(tls -> tlsMonitor.watch(tls.reloader(), metrics.registry()));
    }

    /** Returns warnings about conditions that may cause problems on this node. */
    private List<String> warnings() {
        var warnings = Stream.of(
                        node.alarm().warning().map(warning -> cluster.self() + ": " + warning),
                        duties.difference(),
                        clockWatch.warning(),
                        backups.warning(),
                        certificateWatch.warning())
                .flatMap(Optional::stream);
        var ofGateway = router.warnings().stream().map(warning -> cluster.self() + ": " + warning);
        return Stream.of(warnings, ofGateway, tlsMonitor.warnings().stream(), liveConfiguration.warnings().stream())
                .flatMap(Function.identity())
                .toList();
    }

    /** Returns a description of what this node is waiting for while it is not ready. */
    String startState() {
        return identity.waitingFor()
                .or(() -> shards.dataShards().stream()
                        .filter(shard -> shards.metadata().knowsLeader() && !shard.knowsLeader())
                        .map(shard -> "shard " + shard.name() + ": " + shard.startState())
                        .findFirst())
                .orElseGet(shards.metadata()::startState);
    }

    /** Returns the endpoint of this node's peer port. */
    NodeAddress address() {
        return node.address();
    }

    /** Returns the cluster's credentials. */
    ClusterCredentials credentials() {
        return credentials;
    }

    /** Returns the settings that are in effect, which {@code config apply} can change. */
    AppliedConfiguration applied() {
        return applied;
    }

    ReplicatedLayout layout() {
        return layout;
    }

    /** Returns the component with which a change of the metadata waits until all nodes know it. */
    MetadataPropagation propagation() {
        return propagation;
    }

    /** Returns the component that routes client connections and knows whether this node is ready. */
    ClientRouter router() {
        return router;
    }

    Shards shards() {
        return shards;
    }

    /** Transfers the leaderships that this node has, and stops participating in the cluster. */
    @Override
    public void close() {
        router.close();
        backups.stop();
        placement.stop();
        splits.close();
        dataReplicas.stop();
        newShardCheck.close();
        disk.close();
        shards.close();
        liveConfiguration.close();
        gateway.close();
        logins.close();
        node.close();
    }
}
