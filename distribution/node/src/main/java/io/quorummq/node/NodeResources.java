/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.membership.CertificateRenewalHandler;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.DataDirectory;
import io.quorummq.control.shard.LocalDataDirectory;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.gateway.RelaySettings;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.plugin.Plugins;
import io.quorummq.core.socket.SocketOwners;
import io.quorummq.core.thread.LazyWakeupThreadPool;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.core.thread.SystemScheduler;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.ReplicationPlugin;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.consensus.RaftSettings;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.GrpcPeerClient;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.PeerServiceRegistry;
import io.quorummq.replication.peer.ReloadingSslContext;
import io.quorummq.replication.peer.TlsFiles;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/** The settings, threads and connections that all replicas of a node share. */
record NodeResources(
        InstanceDirectory home,
        BrokerConfiguration configuration,
        MemoryBudget budget,
        MemoryAlarm alarm,
        InstantSource wall,
        SecureRandom random,
        ClusterConfiguration cluster,
        ReplicationSettings settings,
        ThreadPoolExecutor threads,
        LazyWakeupThreadPool forwardedRequests,
        @Nullable TlsFiles tls,
        GrpcPeerClient peers,
        Plugins plugins)
        implements NodeService {
    private static final int THREADS_MAX = 8;

    /**
     * Reads the node's cluster configuration and TLS files.
     *
     * @throws ConfigurationException if they are invalid
     */
    static NodeResources of(
            InstanceDirectory home,
            BrokerConfiguration configuration,
            MemoryBudget budget,
            MemoryAlarm alarm,
            InstantSource wall,
            SecureRandom random) {
        var cluster = ClusterConfiguration.read(home.cluster());
        var settings = settings(configuration, budget);
        var threads = Threads.onDemand("node", THREADS_MAX, Duration.ofSeconds(30));
        var forwarded = new LazyWakeupThreadPool(
                LazyWakeupThreadPool.HALF_THE_PROCESSORS,
                Math.max(THREADS_MAX, 2 * LazyWakeupThreadPool.HALF_THE_PROCESSORS),
                Threads.factory("forwarded-requests"));
        SocketOwners.trustOwnerOf(home.directory());
        var tls = readTls(home);
        var plugins = configuration.loadPlugins(wall);
        var peers = new GrpcPeerClient(cluster.clusterId(), tls, threads);
        return new NodeResources(
                home,
                configuration,
                budget,
                alarm,
                wall,
                random,
                cluster,
                settings,
                threads,
                forwarded,
                tls,
                peers,
                plugins);
    }

    private static ReplicationSettings settings(BrokerConfiguration configuration, MemoryBudget budget) {
        return ReplicationSettings.of(ReplicationPlugin.propertiesIn(configuration), budget.heapBytes());
    }

    /** Returns one replica's part of the heap. All parts are equal, because this node may come to lead all of them. */
    MemoryBudget budgetPerShard(int replicaCount) {
        return budget.dividedBy(replicaCount);
    }

    /** Returns the Raft settings that keep a replica within its part of the heap. */
    RaftSettings raftSettings(int replicaCount) {
        return settings(configuration, budgetPerShard(replicaCount)).raft();
    }

    DataDirectory data() {
        return new LocalDataDirectory(home.data());
    }

    Scheduler scheduler() {
        return new SystemScheduler(threads);
    }

    /** Returns this node's label. */
    String self() {
        return cluster.self();
    }

    /** Returns the endpoint of this node's peer port. */
    NodeAddress address() {
        var configured = cluster.own();
        return new NodeAddress(configured.host(), settings.port().orElse(configured.port()));
    }

    /** Creates the peer port of a replica, without services. */
    PeerPort newPeerPort() {
        return new PeerPort(new PeerServiceRegistry(cluster.clusterId(), threads, forwardedRequests), tls);
    }

    RelaySettings relaySettings() {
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

    private static @Nullable TlsFiles readTls(InstanceDirectory home) {
        try {
            CertificateRenewalHandler.finishInterruptedRenewal(home.tls());
            return TlsFiles.in(home.tls()).orElse(null);
        } catch (IOException e) {
            throw new ConfigurationException("cannot set up TLS for the peer port: " + e.getMessage(), e);
        }
    }

    @Override
    public List<String> warnings() {
        return alarm.warning().map(warning -> self() + ": " + warning).stream().toList();
    }

    @Override
    public void close() {
        peers.close();
        threads.shutdown();
        forwardedRequests.shutdown();
        plugins.close();
    }
}
