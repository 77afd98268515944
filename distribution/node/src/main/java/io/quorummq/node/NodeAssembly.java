/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.admin.AdminServer;
import io.quorummq.admin.Health;
import io.quorummq.admin.Metrics;
import io.quorummq.admin.ShardBrokers;
import io.quorummq.config.InstanceDirectoryLock;
import io.quorummq.control.backup.BackupHandler;
import io.quorummq.control.backup.BackupProgress;
import io.quorummq.control.configuration.ArtemisNodeSettings;
import io.quorummq.control.configuration.LiveConfiguration;
import io.quorummq.control.configuration.PendingChanges;
import io.quorummq.control.credential.AccessMigration;
import io.quorummq.control.credential.CredentialCommandHandler;
import io.quorummq.control.credential.CredentialMonitor;
import io.quorummq.control.credential.KeyMigration;
import io.quorummq.control.credential.LoginMoveCheck;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.leadership.LeaderBalancer;
import io.quorummq.control.leadership.TransferHandler;
import io.quorummq.control.membership.CertificateRenewalHandler;
import io.quorummq.control.membership.ClusterCommandHandler;
import io.quorummq.control.membership.ClusterConfigUpdater;
import io.quorummq.control.membership.JoinCoordinator;
import io.quorummq.control.membership.LocalNodeIdentity;
import io.quorummq.control.metadata.ClusterCredentials;
import io.quorummq.control.metadata.DataShardLevels;
import io.quorummq.control.metadata.FeatureLevelMonitor;
import io.quorummq.control.metadata.OldNodeCheck;
import io.quorummq.control.outbox.OutboxCommandHandler;
import io.quorummq.control.outbox.PeerShardTransport;
import io.quorummq.control.outbox.RemoteConsumerService;
import io.quorummq.control.placement.MoveExecutor;
import io.quorummq.control.placement.NewShardCheck;
import io.quorummq.control.placement.NodeChanges;
import io.quorummq.control.placement.NodeReporter;
import io.quorummq.control.placement.PlacementCommandHandler;
import io.quorummq.control.placement.PlacementMeters;
import io.quorummq.control.placement.ShardCommandHandler;
import io.quorummq.control.placement.tenant.TenantPlacement;
import io.quorummq.control.placement.tenant.UsageExchange;
import io.quorummq.control.recovery.LogShipper;
import io.quorummq.control.recovery.RestorePause;
import io.quorummq.control.recovery.ShardRecoveryHandler;
import io.quorummq.control.routing.ClientRouter;
import io.quorummq.control.routing.GatewayMeters;
import io.quorummq.control.routing.RelayDrain;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.NodeServices;
import io.quorummq.control.service.PeriodicTaskRunner;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.control.split.ArtemisSplitEngine;
import io.quorummq.control.split.Splits;
import io.quorummq.control.split.automatic.AutoSplitMeters;
import io.quorummq.control.split.automatic.LoadReporter;
import io.quorummq.control.status.ClusterReports;
import io.quorummq.control.status.HeldSubscriptionWarnings;
import io.quorummq.control.status.ReplicaVerifier;
import io.quorummq.control.status.UnreadableItemWarnings;
import io.quorummq.node.monitoring.CertificateExpiryMonitor;
import io.quorummq.node.monitoring.ClockSkewMonitor;
import io.quorummq.node.monitoring.DiskSpaceMonitor;
import io.quorummq.node.monitoring.MemoryMonitor;
import io.quorummq.node.monitoring.ShardMeters;
import io.quorummq.node.monitoring.ThirdCopyMonitor;
import io.quorummq.node.monitoring.TlsMonitor;
import io.quorummq.node.standby.PrimarySite;
import io.quorummq.node.watchdog.Watchdog;
import io.quorummq.replication.consensus.HaltHandler;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.rest.CmqBridge;
import io.quorummq.rest.http.CmqHttpServer;
import io.quorummq.rest.push.Pusher;
import io.quorummq.rest.transport.RestSettings;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Creates the services of a node. The list in {@link #list} and its parts is the node's table of contents. */
final class NodeAssembly {
    private final NodeResources node;
    private final Watchdog watchdog;
    private final Shards shards = new Shards();
    private final BackupProgress backupProgress = new BackupProgress(System::nanoTime);
    private final ClusterMetadata metadata;
    private final Metrics metrics;
    private final ShardReplica.NodeComponents shared;
    private final ShardReplicas replicas;
    private final ShardManagement management;
    private final JoinCoordinator joins;
    private final TenantPlacement tenants;
    private final CmqService cmq;
    private final AdminService admin;
    private final TlsMonitor tls;
    private final ClockSkewMonitor clockSkew;
    private final ReplicaVerifier verifier;
    private final ClusterReports reports;
    private final LeaderBalancer balancer;
    private final FeatureLevelMonitor levels;
    private final BackupHandler backups;
    private final NodeBackups scheduledBackups;
    private final LogShipper shipper;
    private final PrimarySite site;
    private final ServingState serving;
    private final NodeServices services;

    /**
     * Creates the services without starting them. Only those that others depend on are created here.
     *
     * @throws ConfigurationException if the instance's configuration is invalid
     */
    NodeAssembly(NodeResources node, InstanceDirectoryLock lock, Health health, Watchdog watchdog) {
        this.node = node;
        this.watchdog = watchdog;
        var self = node.self();
        var cluster = node.cluster().clusterId();
        var peers = node.peers();
        var peerPort = node.newPeerPort();
        var rest = RestSettings.of(node.configuration().pluginSettings(new CmqBridge()), node.budget());
        metadata = ClusterMetadata.of(node, shards);
        var layout = metadata.layout();
        metrics = new Metrics(new ShardBrokers(
                () -> layout.current().shardCount(),
                tenant -> layout.current().shardOf(tenant),
                number -> shards.find(number).flatMap(Shard::broker)));
        shared = sharedByReplicas(peerPort, rest);
        replicas = new ShardReplicas(node, peerPort, shared);
        var first = shards.metadata();
        management = ShardManagement.of(node, shared, replicas);
        joins = new JoinCoordinator(cluster, first, peers);
        tenants = new TenantPlacement(shards, layout, metadata.credentials(), node.scheduler());
        cmq = new CmqService(node, rest, metadata, first, tenants, metrics.registry());
        admin = new AdminService(node, metadata, first, cmq.requests(), health, metrics);
        tls = tlsMonitor();
        clockSkew = new ClockSkewMonitor(self, first.clock()::clockSkewMillis);
        var status = new StatusSources(
                node,
                metadata,
                shared.identity(),
                replicas,
                joins,
                clockSkew,
                admin,
                () -> scheduledBackups().age(),
                () -> services().warnings());
        shipper = new LogShipper(
                shards, layout, peers, node.scheduler(), node.settings().retainedLogBytes());
        site = new PrimarySite(
                node.home(),
                node.address(),
                new PrimarySite.Components(
                        shards,
                        layout,
                        metadata.level(),
                        shipper,
                        peers,
                        StandbyStartCheck.servicesOf(node.configuration(), node.plugins())),
                shared.ports().router()::isReady,
                node.wall());
        verifier = new ReplicaVerifier(self, peers);
        reports = new ClusterReports(
                self,
                shards,
                layout,
                status::collectorOf,
                verifier,
                management.splitCommands()::lastSplit,
                site::lag,
                peers);
        balancer = new LeaderBalancer(
                self, shards, layout, reports::status, node.settings().leaderBalanceDelay(), System::nanoTime);
        levels = new FeatureLevelMonitor(metadata.level(), () -> metadata.levelRaiser(shards), reports::status);
        backups = new BackupHandler(cluster, shards, layout, peers, node.wall(), node.threads(), backupProgress);
        scheduledBackups =
                new NodeBackups(node, metadata, shards, shared.ports().router(), backups, backupProgress, shipper);
        serving = new ServingState(node, cmq.server(), shared.ports().router());
        services = new NodeServices(list(lock), shards, metrics.registry());
        metrics.beforeScrape(services::beforeScrape);
    }

    /** Lists the services in the order in which they start. They close in the reverse order. */
    private List<NodeService> list(InstanceDirectoryLock lock) {
        return Stream.of(process(lock), replication(), controlPlane(), monitoring(), work())
                .flatMap(List::stream)
                .toList();
    }

    private List<NodeService> process(InstanceDirectoryLock lock) {
        return List.of(
                NodeService.closing(lock::close),
                NodeService.starting(shared.disk()::beforeStart),
                NodeService.closing(metrics::close),
                new StartupChecks(node, tls),
                new MemoryMonitor(node.alarm(), System::nanoTime),
                watchdog,
                admin,
                NodeService.closing(shared.pusher()::close),
                node,
                site,
                new NodeLogins(node, metadata.applied()::effective, metadata.credentials()));
    }

    /** Lists the services with which the node joins its cluster and opens its replicas. Their order matters. */
    private List<NodeService> replication() {
        var ports = shared.ports();
        return List.of(
                shared.oldNodes(),
                NodeService.starting(serving::announcePeerPort),
                shared.identity(),
                ports,
                ports.relayPort(),
                ports.router(),
                pendingChanges(),
                liveConfiguration(),
                replicas,
                shared.disk(),
                management.newShardCheck(),
                management.dataReplicas(),
                shared.splits(),
                management.leaders(),
                new ShardStartup(node, shards, management, levels, ports.router()));
    }

    /** Lists the services that execute commands and make decisions. A new one usually belongs here. */
    private List<NodeService> controlPlane() {
        var self = node.self();
        var peers = node.peers();
        var first = shards.metadata();
        var layout = metadata.layout();
        var level = metadata.level();
        var placement = management.placement();
        return List.of(
                joins,
                new ClusterCommandHandler(
                        self, first, joins, new NodeChanges(layout, placement, node.scheduler()), peers),
                new ClusterConfigUpdater(node.home().cluster(), node.cluster(), first),
                certificateRenewal(),
                levels,
                metadata.initializer(),
                metadata.permissions(),
                layout,
                management.propagation(),
                credentialCommands(),
                new LoginMoveCheck(shards, layout),
                new CredentialMonitor(metadata.credentials(), shards),
                new KeyMigration(metadata.credentials(), level, shards, node.random()),
                new AccessMigration(self, metadata.credentials(), level, shards, peers),
                new TransferHandler(peers, node.scheduler()),
                balancer,
                management.firstElection(),
                placement,
                new PlacementCommandHandler(first, layout, placement, management.autoSplits()::status),
                new MoveExecutor(self, shards, layout, peers),
                nodeReporter(),
                shardCommands(),
                management.splitCommands(),
                management.autoSplits(),
                new LoadReporter(shards, node.budget().heapBytes(), backupProgress::isAdvancing, System::nanoTime),
                tenants,
                new UsageExchange(shards, layout),
                shared.transport(),
                shipper,
                new ShardRecoveryHandler(
                        UUID::randomUUID,
                        node.data(),
                        shards,
                        layout,
                        management.propagation(),
                        peers,
                        node.scheduler()),
                new RestorePause(shards, layout, node.scheduler()),
                new OutboxCommandHandler(shards, layout),
                new RemoteConsumerService(self, shards, layout));
    }

    private List<NodeService> monitoring() {
        var ports = shared.ports();
        return List.of(
                reports,
                verifier,
                new UnreadableItemWarnings(shards),
                new HeldSubscriptionWarnings(shards),
                new DataShardLevels(shards, metadata.level(), metadata.initializer()),
                ports.acceptors(),
                ports.router().vanishedNodeCheck(management.leaders()::unreachableNodes),
                tls,
                new CertificateExpiryMonitor(node.self(), node.tls(), node.wall()),
                clockSkew,
                new PluginService(node, node.plugins().all(), metrics.registry()),
                new ShardMeters(metrics.registry()),
                new ThirdCopyMonitor(shards),
                new GatewayMeters(ports.gateway(), ports.router()),
                new PlacementMeters(management.placement()),
                new AutoSplitMeters(management.autoSplits()));
    }

    /** Lists the work that needs all other services. */
    private List<NodeService> work() {
        return List.of(
                backups,
                scheduledBackups,
                cmq,
                new PeriodicTaskRunner(() -> services().periodicTasks(), System::nanoTime),
                new RelayDrain(node.self(), shared.ports().gateway(), shards),
                serving);
    }

    /** A member with a different port may be on this machine, under another of its names. */
    private boolean isHostOfAnotherMember(String host) {
        var own = node.address();
        return !host.equals(own.host())
                && shards.metadata().members().stream()
                        .anyMatch(member -> member.host().equals(host) && member.port() == own.port());
    }

    private ShardReplica.NodeComponents sharedByReplicas(PeerPort peerPort, RestSettings rest) {
        var data = node.home().data();
        var peers = node.peers();
        peerPort.services().rejectCallsTo(this::isHostOfAnotherMember);
        var identity = new LocalNodeIdentity(
                node.cluster(),
                node.address(),
                new IdentityFiles(data),
                peerPort,
                peers,
                node.threads(),
                node.random());
        var disk = new DiskSpaceMonitor(shards, data, node.home().log(), node.configuration(), HaltHandler.process());
        var splits = new Splits(
                node.self(),
                shards,
                metadata.layout(),
                peers,
                node.data(),
                disk.space(),
                new ArtemisSplitEngine(Math.toIntExact(node.configuration().journalFileBytes())),
                backupProgress,
                () -> management.dataReplicas().update(),
                node.scheduler());
        var pusher = new Pusher(
                rest.push(),
                new ClusterAddressMatcher(() -> shards.metadata().hosts()),
                node.budget(),
                () -> shards.metadata().clock().instant(),
                node.random(),
                metrics.registry());
        return new ShardReplica.NodeComponents(
                shards,
                command -> services.handlerOf(command),
                identity,
                metadata,
                ClientPorts.of(node, metadata),
                splits,
                new PeerShardTransport(shards, metadata.layout(), peers),
                pusher,
                disk,
                new OldNodeCheck(node.cluster().others(), peers, metadata.level()::current, HaltHandler.process()),
                this::site);
    }

    private TlsMonitor tlsMonitor() {
        var monitor = new TlsMonitor(node.self(), node.wall());
        shared.ports().gateway().tls().forEach(acceptor -> monitor.watch(acceptor.reloader(), metrics.registry()));
        cmq.server().tlsReloader().ifPresent(reloader -> monitor.watch(reloader, metrics.registry()));
        admin.server().tlsReloader().ifPresent(reloader -> monitor.watch(reloader, metrics.registry()));
        return monitor;
    }

    private NodeService pendingChanges() {
        var applied = metadata.applied();
        var files = new ConfigChangeMonitor(
                node.home(),
                node.configuration().included(),
                () -> applied.current().isPresent());
        return new PendingChanges(
                node.self(),
                node.home().configurationFiles(),
                applied,
                () -> files.check().isPresent());
    }

    private NodeService liveConfiguration() {
        var applied = metadata.applied();
        return new LiveConfiguration(
                node.self(),
                applied.revisions(),
                new ArtemisNodeSettings(node.self(), applied, metadata.initializer()),
                metadata.layout(),
                shards,
                node.peers(),
                node.wall(),
                node.scheduler());
    }

    private NodeService certificateRenewal() {
        var home = node.home();
        return new CertificateRenewalHandler(
                node.self(),
                () -> ClusterConfiguration.read(home.cluster()).others(),
                home.tls(),
                node.peers(),
                node.random());
    }

    private NodeService credentialCommands() {
        return new CredentialCommandHandler(
                metadata.credentials(),
                metadata.level(),
                new LoginMoveCheck(shards, metadata.layout()),
                management.propagation());
    }

    private NodeService nodeReporter() {
        return new NodeReporter(
                node.self(),
                UUID.randomUUID(),
                shards,
                metadata.layout(),
                node.data(),
                NewShardCheck.replicasMax(node.budget()) - 1,
                management.dataReplicas()::replicaId,
                backupProgress::isAdvancing,
                node.scheduler());
    }

    private NodeService shardCommands() {
        return new ShardCommandHandler(
                shards,
                metadata.layout(),
                management.newShardCheck(),
                management.placement(),
                management.propagation(),
                balancer);
    }

    private NodeBackups scheduledBackups() {
        return scheduledBackups;
    }

    NodeServices services() {
        return services;
    }

    Shards shards() {
        return shards;
    }

    ReplicatedLayout layout() {
        return metadata.layout();
    }

    ClusterCredentials credentials() {
        return metadata.credentials();
    }

    LocalNodeIdentity identity() {
        return shared.identity();
    }

    ClientRouter router() {
        return shared.ports().router();
    }

    CmqHttpServer cmq() {
        return cmq.server();
    }

    AdminServer admin() {
        return admin.server();
    }

    PrimarySite site() {
        return site;
    }

    ServingState serving() {
        return serving;
    }
}
