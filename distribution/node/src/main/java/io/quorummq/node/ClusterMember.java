/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.admin.Metrics;
import io.quorummq.cluster.ClusterRequest;
import io.quorummq.cluster.Machine;
import io.quorummq.cluster.MemoryStatus;
import io.quorummq.config.BrokerBehaviour;
import io.quorummq.config.Home;
import io.quorummq.config.UserMigration;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.memory.HeapTooSmallException;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.push.PushListener;
import io.quorummq.core.thread.DaemonThreads;
import io.quorummq.node.Housekeeping.Duty;
import io.quorummq.node.administration.Backups;
import io.quorummq.node.administration.Certificates;
import io.quorummq.node.administration.ClusterCommands;
import io.quorummq.node.administration.ClusterService;
import io.quorummq.node.administration.CredentialCommands;
import io.quorummq.node.administration.IdentityService;
import io.quorummq.node.administration.JoinCoordinator;
import io.quorummq.node.administration.KnownNodes;
import io.quorummq.node.administration.OwnIdentity;
import io.quorummq.node.administration.OwnStatus;
import io.quorummq.node.administration.StatusReport;
import io.quorummq.node.administration.Verification;
import io.quorummq.node.metadata.ClusterCredentials;
import io.quorummq.node.metadata.ClusterFiles;
import io.quorummq.node.metadata.ClusterLevel;
import io.quorummq.node.metadata.ClusterSessions;
import io.quorummq.node.metadata.LeaderDuties;
import io.quorummq.node.metadata.LevelWatch;
import io.quorummq.node.monitoring.Absences;
import io.quorummq.node.monitoring.AcceptorWatch;
import io.quorummq.node.monitoring.CertificateWatch;
import io.quorummq.node.monitoring.ClockWatch;
import io.quorummq.node.monitoring.DiskWatch;
import io.quorummq.node.monitoring.HeapShortage;
import io.quorummq.node.monitoring.ReplicationMeters;
import io.quorummq.node.shard.ActiveBroker;
import io.quorummq.node.shard.LeaderCalls;
import io.quorummq.node.shard.Shard;
import io.quorummq.node.warmup.Rehearsal;
import io.quorummq.replication.ReplicationPlugin;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.artemis.ReplicatedStorage;
import io.quorummq.replication.backup.Backup;
import io.quorummq.replication.consensus.Halt;
import io.quorummq.replication.consensus.LocalNode;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.identity.AdmissionService;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerCalls;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.PeerService;
import io.quorummq.replication.peer.PeerServices;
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
 * Assembles the components that make this node a member of its cluster: its identity, its peer port, the disk and clock
 * monitors, and its shard. An instance can be opened and closed only once.
 */
public final class ClusterMember implements AutoCloseable {
    /** The shard that also stores the cluster's metadata files. */
    public static final String SHARD = "0";

    private static final int THREADS_MAX = 8;

    private final Home home;
    private final BrokerConfiguration configuration;
    private final MemoryBudget budget;
    private final MemoryAlarm alarm;
    private final HeapShortage heap;
    private final ClusterConfiguration cluster;
    private final ReplicationSettings settings;
    private final SecureRandom random;
    private final ThreadPoolExecutor threads;
    private final PeerServices services;
    private final PeerPort port;
    private final PeerCalls peers;
    private final OwnIdentity identity;
    private final DiskWatch disk;
    private final Shard shard;
    private final ClusterCredentials credentials;
    private final LeaderDuties duties;
    private final JoinCoordinator joinCoordinator;
    private final KnownNodes nodes;
    private final AcceptorWatch acceptors;
    private final ClockWatch clockWatch;
    private final ConfigurationWatch configurationWatch;
    private final CertificateWatch certificateWatch;
    private final StatusReport status;
    private final ClusterLevel level;
    private final LevelWatch levelWatch;
    private final ClusterService commands;
    private final ClusterSessions sessions;
    private @Nullable PushListener pusher;
    private volatile String console = "";

    /**
     * Creates the components without starting them.
     *
     * @throws ConfigurationException if the instance's cluster configuration is invalid
     */
    ClusterMember(
            Home home,
            BrokerConfiguration configuration,
            MemoryBudget budget,
            MemoryAlarm alarm,
            InstantSource wall,
            SecureRandom random) {
        this.home = home;
        this.configuration = configuration;
        this.budget = budget;
        this.alarm = alarm;
        heap = new HeapShortage(budget);
        this.random = random;
        cluster = ClusterConfiguration.read(home.cluster());
        settings = ReplicationSettings.of(configuration.pluginSettings(new ReplicationPlugin()), budget.heapBytes());
        threads = threads();
        services = new PeerServices(cluster.clusterId(), threads);
        port = new PeerPort(services, tls());
        peers = new PeerCalls(cluster.clusterId(), port.tls(), threads);
        identity = new OwnIdentity(cluster, address(), new IdentityFiles(home.data()), port, peers, threads, random);
        shard = new Shard(
                ShardId.of(cluster.clusterId(), SHARD),
                home.data(),
                settings.scrubBytesPerSecond(),
                wall,
                this::broker,
                peers,
                threads);
        disk = new DiskWatch(shard, port, address(), home.data(), configuration, Halt.process());
        var files = new ClusterFiles(shard.state()::store);
        level = new ClusterLevel(files, ClusterLevel.OWN);
        credentials = new ClusterCredentials(files, new DurableFile(home.credentials()));
        duties = new LeaderDuties(
                cluster.self(),
                BrokerBehaviour.of(
                        home.brokerXml(),
                        configuration.included(),
                        configuration.clusterWideProperties(),
                        configuration.journalFileBytes()),
                files,
                credentials,
                new UserMigration(home, random).users(),
                level.able());
        joinCoordinator = new JoinCoordinator(shard, peers);
        nodes = new KnownNodes(home.cluster(), cluster, shard);
        acceptors = new AcceptorWatch(
                configuration.acceptors(),
                configuration.acceptorProbes(),
                shard::holdsPorts,
                () -> shard.serving().isPresent());
        configurationWatch = new ConfigurationWatch(home, configuration.included());
        clockWatch = new ClockWatch(cluster.self(), shard.clock()::departureMillis);
        certificateWatch = new CertificateWatch(cluster.self(), port.tls(), wall);
        var own = new OwnStatus(identity, shard, level, clockWatch, this::machine, this::troubles, this::warnings);
        status = new StatusReport(cluster.clusterId(), own, joinCoordinator::waiting, peers);
        levelWatch = new LevelWatch(level, this::raise, status::ofAll);
        services.add(new AdmissionService(cluster.clusterId(), joinCoordinator));
        services.add(new IdentityService(identity::uuid));
        sessions = new ClusterSessions(files, this::ask, wall);
        commands = clusterService(wall, new CredentialCommands(credentials, level, configuration.hasPermissions()));
        services.add(commands);
    }

    private ClusterService clusterService(InstantSource wall, CredentialCommands credentialCommands) {
        var leading = new LeaderCalls(shard, peers);
        return new ClusterService(
                leading,
                status,
                new Verification(cluster.self(), shard, peers),
                new ClusterCommands(cluster.self(), shard, joinCoordinator, credentialCommands, peers),
                new Backups(
                        shard,
                        new Backup(
                                () -> shard.raft().committedLog(),
                                shard.state(),
                                cluster.clusterId(),
                                shard.name(),
                                wall),
                        leading,
                        threads),
                new Certificates(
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
        try {
            identity.find();
            var node = new LocalNode(
                    identity.self(), home.data(), settings.raft(), port, peers, System::nanoTime, disk.halt());
            shard.open(node, identity.firstMembers(), identity.formation());
            disk.start();
            identity.hasBegun();
            if (shard.isAlone()) {
                shard.leaderBroker().first().get();
                levelWatch.look();
            } else {
                new Rehearsal(home.data(), configuration, shard.clock(), random, settings.rehearsals()).start(shard);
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
            throw new ConfigurationException("interrupted while starting", e);
        }
    }

    /** Creates, but does not start, the broker for a new leadership term. */
    private ActiveBroker broker(LeaderFiles files) throws Exception {
        heap.check(files);
        duties.before(files);
        if (configuration.hasPermissions()) {
            credentials.tellWhoNeedsNoRole();
        }
        var broker = new ActiveBroker(
                configuration.again(),
                budget,
                alarm,
                new ReplicatedStorage(files, shard.id().groupId(), home.data()),
                credentials,
                shard.queueClock(),
                random,
                level);
        if (pusher != null) {
            broker.pushTo(pusher);
        }
        return broker;
    }

    /** Returns a function that raises the feature level, or empty if this node is not the leader. */
    private Optional<IntFunction<CompletableFuture<Void>>> raise() {
        return shard.serving().map(serving -> next -> duties.raise(serving.files(), next));
    }

    /**
     * Sets the listener that delivers pending messages to HTTP endpoints whenever this node is the leader. Must be
     * called before {@link #open}.
     */
    void pushTo(PushListener listener) {
        pusher = listener;
    }

    /** Registers a service on the peer port. Must be called before {@link #open}. */
    void offer(PeerService service) {
        services.add(service);
    }

    /** Executes a cluster request as if it had arrived on the peer port. */
    CompletableFuture<byte[]> ask(ClusterRequest request) {
        return CompletableFuture.completedFuture(request.bytes()).thenComposeAsync(commands::call, threads);
    }

    /** Returns the store of console sessions. */
    ClusterSessions sessions() {
        return sessions;
    }

    /** Sets the console URL that this node reports in the cluster status. */
    void announceConsole(URI url) {
        console = url.toString();
    }

    private Machine machine() {
        var data = home.data().toFile();
        return new Machine(data.getUsableSpace(), data.getTotalSpace(), console, MemoryStatus.of(alarm));
    }

    /** Returns the tasks that must run periodically. */
    List<Duty> duties() {
        return List.of(
                new Duty("check for removed credentials", credentials::poll),
                new Duty("check engine health", shard.leaderBroker()::endIfEngineStopped),
                new Duty("check acceptors", acceptors::look),
                new Duty("check certificate expiration", certificateWatch::look),
                new Duty("check clock skew", clockWatch::look),
                new Duty("check for configuration changes", configurationWatch::look),
                new Duty("check feature level", levelWatch::look),
                new Duty("check peer liveness", new Absences(shard::lags)::look),
                new Duty("repair replica files", shard::lookAfterFiles),
                new Duty("process pending admissions", joinCoordinator::carryOn),
                new Duty("update cluster member list", nodes::look));
    }

    /** Registers the metrics for replication and for the local resources that this node needs to participate. */
    void bindTo(Metrics metrics) {
        var replication = new ReplicationMeters(shard, System::nanoTime);
        replication.bindTo(metrics.registry());
        metrics.beforeScrape(replication::refresh);
        disk.bindTo(metrics.registry());
        acceptors.bindTo(metrics.registry());
        certificateWatch.bindTo(metrics.registry());
    }

    /** Returns descriptions of this node's current problems. */
    private List<String> troubles() {
        return Stream.of(heap.trouble(), acceptors.trouble(), shard.opening(), disk.trouble(), shard.damage())
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns warnings about conditions that may cause problems on this node. */
    private List<String> warnings() {
        return Stream.of(
                        alarm.warning().map(warning -> cluster.self() + ": " + warning),
                        acceptors.warning().map(warning -> cluster.self() + ": " + warning),
                        duties.difference(),
                        clockWatch.trouble(),
                        certificateWatch.trouble())
                .flatMap(Optional::stream)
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

    Shard shard() {
        return shard;
    }

    private @Nullable TlsFiles tls() {
        try {
            Certificates.finish(home.tls());
            return TlsFiles.in(home.tls()).orElse(null);
        } catch (IOException e) {
            throw new ConfigurationException("cannot set up TLS for the peer port: " + e.getMessage(), e);
        }
    }

    private static ThreadPoolExecutor threads() {
        var pool = new ThreadPoolExecutor(
                THREADS_MAX, THREADS_MAX, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DaemonThreads("node"));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Transfers leadership if this node is the leader, and stops participating in the cluster. */
    @Override
    public void close() {
        disk.close();
        shard.close();
        peers.close();
        threads.shutdown();
    }
}
