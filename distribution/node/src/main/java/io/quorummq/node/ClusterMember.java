/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.admin.Metrics;
import io.quorummq.cluster.ClusterRequest;
import io.quorummq.cluster.MachineInfo;
import io.quorummq.cluster.MemoryStatus;
import io.quorummq.config.BrokerConfigFingerprint;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.UserMigration;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.artemis.gateway.RelaySettings;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.memory.HeapTooSmallException;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.push.PushListener;
import io.quorummq.core.thread.DaemonThreadFactory;
import io.quorummq.node.PeriodicTaskRunner.PeriodicTask;
import io.quorummq.node.administration.BackupHandler;
import io.quorummq.node.administration.CertificateRenewalHandler;
import io.quorummq.node.administration.ClusterCommandHandler;
import io.quorummq.node.administration.ClusterConfigUpdater;
import io.quorummq.node.administration.ClusterService;
import io.quorummq.node.administration.ClusterStatusCollector;
import io.quorummq.node.administration.CredentialCommandHandler;
import io.quorummq.node.administration.IdentityService;
import io.quorummq.node.administration.JoinCoordinator;
import io.quorummq.node.administration.LocalNodeIdentity;
import io.quorummq.node.administration.LocalStatusProvider;
import io.quorummq.node.administration.ReplicaVerifier;
import io.quorummq.node.metadata.ClusterCredentials;
import io.quorummq.node.metadata.ClusterFiles;
import io.quorummq.node.metadata.FeatureLevelMonitor;
import io.quorummq.node.metadata.LeaderInitializer;
import io.quorummq.node.metadata.ReplicatedFeatureLevel;
import io.quorummq.node.metadata.ReplicatedSessionStore;
import io.quorummq.node.monitoring.AcceptorMonitor;
import io.quorummq.node.monitoring.CertificateExpiryMonitor;
import io.quorummq.node.monitoring.ClockSkewMonitor;
import io.quorummq.node.monitoring.DiskSpaceMonitor;
import io.quorummq.node.monitoring.LeaderHeapCheck;
import io.quorummq.node.monitoring.PeerLivenessLog;
import io.quorummq.node.monitoring.ReplicationMeters;
import io.quorummq.node.monitoring.TlsMonitor;
import io.quorummq.node.routing.ClientRouter;
import io.quorummq.node.routing.GatewayMeters;
import io.quorummq.node.routing.RelayPortService;
import io.quorummq.node.shard.ActiveBroker;
import io.quorummq.node.shard.LeaderRequestRouter;
import io.quorummq.node.shard.Shard;
import io.quorummq.node.warmup.LeaderWarmup;
import io.quorummq.replication.ReplicationPlugin;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.artemis.ReplicatedStorage;
import io.quorummq.replication.backup.Backup;
import io.quorummq.replication.consensus.HaltHandler;
import io.quorummq.replication.consensus.LocalNodeContext;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.identity.AdmissionService;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.GrpcPeerClient;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.PeerService;
import io.quorummq.replication.peer.PeerServiceRegistry;
import io.quorummq.replication.peer.ReloadingSslContext;
import io.quorummq.replication.peer.TlsFiles;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the components that make this node a member of its cluster: its identity, its peer port, its gateway, the disk and clock
 * monitors, and its shard (Raft group). An instance can be opened and closed only once.
 */
public final class ClusterMember implements AutoCloseable {
    /** The shard that also stores the cluster's metadata files. */
    public static final String SHARD = "0";

    private static final int THREADS_MAX = 8;

    private final InstanceDirectory home;
    private final BrokerConfiguration configuration;
    private final MemoryBudget budget;
    private final MemoryAlarm alarm;
    private final LeaderHeapCheck heap;
    private final ClusterConfiguration cluster;
    private final ReplicationSettings settings;
    private final SecureRandom random;
    private final ThreadPoolExecutor threads;
    private final PeerServiceRegistry services;
    private final PeerPort port;
    private final GrpcPeerClient peers;
    private final LocalNodeIdentity identity;
    private final DiskSpaceMonitor disk;
    private final Shard shard;
    private final ClusterCredentials credentials;
    private final LeaderInitializer duties;
    private final JoinCoordinator joinCoordinator;
    private final ClusterConfigUpdater nodes;
    private final Gateway gateway;
    private final RelayPortService relayPort;
    private final ClientRouter router;
    private final AcceptorMonitor acceptors;
    private final ClockSkewMonitor clockWatch;
    private final ConfigChangeMonitor configurationWatch;
    private final CertificateExpiryMonitor certificateWatch;
    private final TlsMonitor tlsMonitor;
    private final ClusterStatusCollector status;
    private final ReplicatedFeatureLevel level;
    private final FeatureLevelMonitor levelWatch;
    private final ClusterService commands;
    private final ReplicatedSessionStore sessions;
    private final CmqEndpointDirectory cmqEndpoints;
    private @Nullable PushListener pusher;
    private volatile String console = "";

    /**
     * Creates the components without starting them.
     *
     * @throws ConfigurationException if the instance's cluster configuration is invalid
     */
    ClusterMember(
            InstanceDirectory home,
            BrokerConfiguration configuration,
            MemoryBudget budget,
            MemoryAlarm alarm,
            InstantSource wall,
            SecureRandom random) {
        this.home = home;
        this.configuration = configuration;
        this.budget = budget;
        this.alarm = alarm;
        heap = new LeaderHeapCheck(budget);
        this.random = random;
        cluster = ClusterConfiguration.read(home.cluster());
        settings = ReplicationSettings.of(ReplicationPlugin.propertiesIn(configuration), budget.heapBytes());
        threads = threads();
        services = new PeerServiceRegistry(cluster.clusterId(), threads);
        port = new PeerPort(services, tls());
        peers = new GrpcPeerClient(cluster.clusterId(), port.tls(), threads);
        identity =
                new LocalNodeIdentity(cluster, address(), new IdentityFiles(home.data()), port, peers, threads, random);
        shard = new Shard(
                ShardId.of(cluster.clusterId(), SHARD),
                home.data(),
                settings.scrubBytesPerSecond(),
                wall,
                this::broker,
                peers,
                threads);
        disk = new DiskSpaceMonitor(shard, port, address(), home.data(), configuration, HaltHandler.process());
        var files = new ClusterFiles(shard.state()::store);
        level = new ReplicatedFeatureLevel(files, ReplicatedFeatureLevel.OWN);
        credentials = new ClusterCredentials(files, new DurableFile(home.credentials()));
        duties = new LeaderInitializer(
                cluster.self(),
                BrokerConfigFingerprint.of(
                        home.brokerXml(),
                        configuration.included(),
                        configuration.clusterWideProperties(),
                        configuration.journalFileBytes()),
                files,
                credentials,
                new UserMigration(home, random).users(),
                level.maxSupported());
        joinCoordinator = new JoinCoordinator(shard, peers);
        nodes = new ClusterConfigUpdater(home.cluster(), cluster, shard);
        var relay = relaySettings();
        gateway = new Gateway(configuration, budget, System::nanoTime);
        relayPort = new RelayPortService(gateway, relay, peers);
        router = new ClientRouter(shard, gateway, relayPort, System::nanoTime);
        acceptors = new AcceptorMonitor(configuration.acceptors(), gateway);
        configurationWatch = new ConfigChangeMonitor(home, configuration.included());
        clockWatch = new ClockSkewMonitor(cluster.self(), shard.clock()::clockSkewMillis);
        certificateWatch = new CertificateExpiryMonitor(cluster.self(), port.tls(), wall);
        tlsMonitor = new TlsMonitor(cluster.self(), wall);
        var own = new LocalStatusProvider(
                identity, shard, level, clockWatch, this::machine, this::problems, this::warnings);
        status = new ClusterStatusCollector(cluster.clusterId(), own, joinCoordinator::pendingAdmissions, peers);
        levelWatch = new FeatureLevelMonitor(level, this::levelRaiser, status::collect);
        services.add(new AdmissionService(cluster.clusterId(), joinCoordinator));
        services.add(new IdentityService(identity::uuid));
        services.add(relayPort);
        sessions = new ReplicatedSessionStore(files, this::execute, wall);
        commands =
                clusterService(wall, new CredentialCommandHandler(credentials, level, configuration.hasPermissions()));
        services.add(commands);
        cmqEndpoints = new CmqEndpointDirectory(address(), shard::otherAddresses, peers);
        services.add(cmqEndpoints);
    }

    private RelaySettings relaySettings() {
        var tls = port.tls();
        try {
            return new RelaySettings(
                    cluster.self(),
                    cluster.clusterId(),
                    address().host(),
                    settings.relayPort()
                            .orElse(ReplicationSettings.defaultRelayPort(
                                    address().port())),
                    tls == null ? null : new ReloadingSslContext(tls, System::nanoTime));
        } catch (IOException e) {
            throw new ConfigurationException("cannot set up TLS between nodes: " + e.getMessage(), e);
        }
    }

    private ClusterService clusterService(InstantSource wall, CredentialCommandHandler credentialCommands) {
        var leading = new LeaderRequestRouter(shard, peers);
        return new ClusterService(
                leading,
                status,
                new ReplicaVerifier(cluster.self(), shard, peers),
                new ClusterCommandHandler(cluster.self(), shard, joinCoordinator, credentialCommands, peers),
                new BackupHandler(
                        shard,
                        new Backup(
                                () -> shard.raft().committedLog(),
                                shard.state(),
                                cluster.clusterId(),
                                shard.name(),
                                wall),
                        leading,
                        threads),
                new CertificateRenewalHandler(
                        cluster.self(),
                        () -> ClusterConfiguration.read(home.cluster()).others(),
                        home.tls(),
                        peers,
                        random),
                sessions);
    }

    /**
     * Determines this node's identity, waiting for other nodes if necessary, and joins the Raft group. A single node is
     * serving when this method returns; a multi-node cluster may not have a leader yet.
     *
     * @throws ConfigurationException if this node must not start
     */
    void open() {
        // A member of a cluster starts without its TLS files, because the others may need its vote.
        if (cluster.others().isEmpty() && !tlsMonitor.loadFailures().isEmpty()) {
            throw new ConfigurationException(String.join("; ", tlsMonitor.loadFailures()));
        }
        try {
            identity.determine();
            if (!cluster.others().isEmpty()) {
                relayPort.open();
            }
            router.start();
            var node = new LocalNodeContext(
                    identity.self(),
                    home.data(),
                    disk.space(),
                    settings.raft(),
                    port,
                    peers,
                    System::nanoTime,
                    disk.halt());
            shard.open(node, identity.initialMembers(), identity.formation());
            disk.start();
            identity.markStarted();
            if (shard.isSingleMember()) {
                shard.leaderBroker().firstActivation().get();
                levelWatch.check();
                router.update();
            } else {
                new LeaderWarmup(home.data(), configuration, shard.clock(), random, settings.rehearsals()).start(shard);
            }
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

    /** Creates, but does not start, the broker for a new leadership term. */
    private ActiveBroker broker(LeaderFiles files) throws Exception {
        heap.check(files);
        router.update(); // Makes the gateway open its ports, if it has not yet.
        acceptors.requireUsable();
        duties.prepare(files);
        if (configuration.hasPermissions()) {
            credentials.warnAboutUnrestrictedCredentials();
        }
        var broker = new ActiveBroker(
                configuration.freshCopy(),
                budget,
                alarm,
                new ReplicatedStorage(files, shard.id().groupId(), home.data()),
                credentials,
                shard.queueClock(),
                random,
                level);
        broker.serveBehind(gateway);
        if (pusher != null) {
            broker.pushTo(pusher);
        }
        return broker;
    }

    /** Returns a function that raises the feature level, or empty if this node is not the leader. */
    private Optional<IntFunction<CompletableFuture<Void>>> levelRaiser() {
        return shard.serving().map(serving -> next -> duties.raiseLevel(serving.files(), next));
    }

    /**
     * Sets the listener that delivers pending messages to HTTP endpoints whenever this node is the leader. Must be
     * called before {@link #open}.
     */
    void pushTo(PushListener listener) {
        pusher = listener;
    }

    /** Registers a service on the peer port. Must be called before {@link #open}. */
    void addService(PeerService service) {
        services.add(service);
    }

    /** Executes a cluster request as if it had arrived on the peer port. */
    CompletableFuture<byte[]> execute(ClusterRequest request) {
        return CompletableFuture.completedFuture(request.bytes()).thenComposeAsync(commands::call, threads);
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
        return new MachineInfo(data.getUsableSpace(), data.getTotalSpace(), console, MemoryStatus.of(alarm));
    }

    /** Returns the tasks that must run periodically. */
    List<PeriodicTask> periodicTasks() {
        return List.of(
                new PeriodicTask("check for removed credentials", credentials::poll),
                new PeriodicTask("check engine health", shard.leaderBroker()::stepDownIfEngineStopped),
                new PeriodicTask("check acceptors", acceptors::check),
                new PeriodicTask("close connections of vanished nodes", router::closeConnectionsOfVanishedMembers),
                new PeriodicTask("check certificate expiration", certificateWatch::check),
                new PeriodicTask("reload TLS files", tlsMonitor::check),
                new PeriodicTask("check clock skew", clockWatch::check),
                new PeriodicTask("check for configuration changes", configurationWatch::check),
                new PeriodicTask("check feature level", levelWatch::check),
                new PeriodicTask("check peer liveness", new PeerLivenessLog(shard::lags)::check),
                new PeriodicTask("refresh CMQ endpoints", cmqEndpoints::check),
                new PeriodicTask("repair replica files", shard::repairFilesIfNeeded),
                new PeriodicTask("process pending admissions", joinCoordinator::advanceAdmissions),
                new PeriodicTask("update cluster member list", nodes::check));
    }

    /** Registers the metrics for replication and for the local resources that this node needs to participate. */
    void bindTo(Metrics metrics) {
        var replication = new ReplicationMeters(shard, System::nanoTime);
        replication.bindTo(metrics.registry());
        metrics.beforeScrape(replication::refresh);
        disk.bindTo(metrics.registry());
        acceptors.bindTo(metrics.registry());
        new GatewayMeters(gateway, router).bindTo(metrics.registry());
        certificateWatch.bindTo(metrics.registry());
        gateway.tls().forEach(tls -> tlsMonitor.watch(tls.reloader(), metrics.registry()));
    }

    /** Returns descriptions of this node's current problems. */
    private List<String> problems() {
        return Stream.of(heap.problem(), acceptors.problem(), shard.activationState(), disk.problem(), shard.damage())
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns warnings about conditions that may cause problems on this node. */
    private List<String> warnings() {
        var warnings = Stream.of(
                        alarm.warning().map(warning -> cluster.self() + ": " + warning),
                        duties.difference(),
                        clockWatch.warning(),
                        certificateWatch.warning())
                .flatMap(Optional::stream);
        var ofGateway = router.warnings().stream().map(warning -> cluster.self() + ": " + warning);
        return Stream.concat(Stream.concat(warnings, ofGateway), tlsMonitor.warnings().stream())
                .toList();
    }

    /** Returns a description of what this node is waiting for while it is not ready. */
    String startState() {
        return identity.waitingFor().orElseGet(shard::startState);
    }

    /** Returns the endpoint of this node's peer port. */
    NodeAddress address() {
        var configured = cluster.own();
        return settings.port().isPresent()
                ? new NodeAddress(configured.host(), settings.port().getAsInt())
                : configured;
    }

    /** Returns the cluster's credentials. */
    ClusterCredentials credentials() {
        return credentials;
    }

    /** Returns the component that routes client connections and knows whether this node is ready. */
    ClientRouter router() {
        return router;
    }

    Shard shard() {
        return shard;
    }

    private @Nullable TlsFiles tls() {
        try {
            CertificateRenewalHandler.finishInterruptedRenewal(home.tls());
            return TlsFiles.in(home.tls()).orElse(null);
        } catch (IOException e) {
            throw new ConfigurationException("cannot set up TLS for the peer port: " + e.getMessage(), e);
        }
    }

    private static ThreadPoolExecutor threads() {
        var pool = new ThreadPoolExecutor(
                THREADS_MAX,
                THREADS_MAX,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DaemonThreadFactory("node"));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Transfers leadership if this node is the leader, and stops participating in the cluster. */
    @Override
    public void close() {
        router.close();
        disk.close();
        shard.close();
        gateway.close();
        peers.close();
        threads.shutdown();
    }
}
