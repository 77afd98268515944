/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.admin.AdminPlugin;
import io.quorummq.admin.AdminServer;
import io.quorummq.admin.AdminSettings;
import io.quorummq.admin.Health;
import io.quorummq.admin.Metrics;
import io.quorummq.admin.ShardBrokers;
import io.quorummq.admin.console.BasicAuthAuthenticator;
import io.quorummq.admin.console.Console;
import io.quorummq.admin.console.ConsoleActionHandler;
import io.quorummq.admin.console.ConsoleAuthenticator;
import io.quorummq.admin.console.ConsoleClusterHandler;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.InstanceDirectoryLock;
import io.quorummq.config.Port;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.QueuePlugin;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.BrokerConfiguration.Acceptor;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.memory.MemoryAlarmSettings;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.CauseChain;
import io.quorummq.core.thread.OffsetClock;
import io.quorummq.node.monitoring.AcceptorPortChecks;
import io.quorummq.node.monitoring.MemoryMonitor;
import io.quorummq.rest.CmqBridge;
import io.quorummq.rest.http.CmqHttpServer;
import io.quorummq.rest.push.Pusher;
import io.quorummq.rest.transport.EndpointException;
import io.quorummq.rest.transport.RestSettings;
import java.io.IOException;
import java.net.BindException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. This class wires all top-level components together and is a good starting point for reading the code.
 * A node can be started and closed only once. The HTTP servers and the gateway live as long as the node, whereas the broker exists only
 * while the node is the leader.
 */
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final InstanceDirectory home;
    private final InstanceDirectoryLock lock;
    private final BrokerConfiguration configuration;
    private final MemoryMonitor memoryWatch;
    private final ClusterMember member;
    private final Shard shard;
    private final Metrics metrics;
    private final CmqRouting routing;
    private final CmqHttpServer cmq;
    private final Pusher pusher;
    private final Console console;
    private final AdminServer admin;
    private final PeriodicTaskRunner housekeeping;
    private volatile boolean isServing;

    /**
     * Creates, but does not start, an embedded node on a complete instance directory. An embedded node shares its
     * process with other code, such as a test. The heap usage of that process says little about the node, so the memory
     * alarm is disabled unless {@code broker.xml} sets its threshold.
     *
     * @param wall this machine's clock; queues use the cluster time, which follows it gradually
     * @throws ConfigurationException if another process is using the instance directory, or its configuration is
     *     invalid
     */
    public Node(InstanceDirectory home, InstantSource wall, SecureRandom random) {
        this(home, wall, random, true);
    }

    /** Creates, but does not start, a node that runs in a dedicated process. */
    public static Node standalone(InstanceDirectory home, InstantSource wall, SecureRandom random) {
        return new Node(home, wall, random, false);
    }

    private Node(InstanceDirectory home, InstantSource wall, SecureRandom random, boolean isEmbedded) {
        this.home = home;
        lock = InstanceDirectoryLock.of(home);
        try {
            configuration = BrokerConfiguration.read(home.brokerXml(), home.directory());
            InstanceValidator.requireUsable(configuration);
            configuration.warnings().forEach(warning -> LOG.warn("{}: {}", configuration.file(), warning));
            var budget = MemoryBudget.ofThisProcess();
            var alarm = memoryAlarm(configuration, budget, isEmbedded);
            memoryWatch = new MemoryMonitor(alarm, System::nanoTime);
            member = new ClusterMember(NodeResources.of(home, configuration, budget, alarm, wall, random));
            InstanceValidator.findingsAtStart(home, configuration, random)
                    .forEach(finding -> LOG.warn("{}", finding.text()));
            shard = member.shards().metadata();
            member.shards().forEachCurrentAndFuture(this::alignQueueClock);
            metrics = new Metrics(brokers());
            member.bindTo(metrics);
            memoryWatch.bindTo(metrics.registry());
            var rest = RestSettings.of(configuration.pluginSettings(new CmqBridge()), budget);
            routing = new CmqRouting(
                    rest, member.shards(), member.layout(), member.credentials(), random, metrics.registry());
            cmq = new CmqHttpServer(rest, routing.requests(), member.credentials(), wall);
            pusher = new Pusher(
                    rest.push(),
                    new ClusterAddressMatcher(shard::hosts),
                    budget,
                    shard.queueClock(),
                    random,
                    metrics.registry());
            member.pushTo(ofShard -> pusher.withClock(ofShard.queueClock()));
            var adminSettings = AdminSettings.of(configuration.pluginSettings(new AdminPlugin()));
            var logins = new ConsoleAuthenticator(
                    member.credentials(), member.sessions(), adminSettings.session(), wall, random);
            console = new Console(
                    shard.id().groupId(),
                    logins,
                    new ConsoleActionHandler(routing.requests()),
                    new ConsoleClusterHandler(
                            shard.commands()::execute, this::shardOf, member.applied()::hasPermissions, random));
            admin = new AdminServer(
                    adminSettings,
                    new NodeHealth(),
                    metrics::scrape,
                    request -> new BasicAuthAuthenticator(logins)
                            .authenticate(request)
                            .thenApply(metrics::scrapeFor),
                    console);
            watchTls();
            housekeeping = new PeriodicTaskRunner(this::periodicTasks);
            member.credentials().onRemoved(this::closeConnectionsOf);
        } catch (RuntimeException e) {
            lock.close();
            throw e instanceof ConfigurationException rejection
                    ? new InstanceValidator(home).withLocation(rejection)
                    : e;
        }
    }

    private List<PeriodicTaskRunner.PeriodicTask> periodicTasks() {
        return Stream.concat(member.periodicTasks().stream(), Stream.of(routing.periodicTask()))
                .toList();
    }

    /** Applies earlier calls of {@link #advanceClock} to a shard that is about to open. */
    private void alignQueueClock(Shard added) {
        added.queueClock().advance(Duration.ofMillis(OffsetClock.offsetMillis(shard.queueClock())));
    }

    private ShardBrokers brokers() {
        return new ShardBrokers(
                () -> member.layout().current().shardCount(),
                this::shardOf,
                number -> member.shards().find(number).flatMap(Shard::broker));
    }

    private int shardOf(TenantName tenant) {
        return member.layout().current().shardOf(tenant);
    }

    private void watchTls() {
        Stream.concat(cmq.tlsReloader().stream(), admin.tlsReloader().stream())
                .forEach(tls -> member.tlsMonitor().watch(tls, metrics.registry()));
    }

    private static MemoryAlarm memoryAlarm(BrokerConfiguration configuration, MemoryBudget budget, boolean isEmbedded) {
        var properties = configuration.pluginSettings(new QueuePlugin());
        return isEmbedded && !properties.containsKey(MemoryAlarmSettings.RAISE_KEY)
                ? MemoryAlarm.disabled(budget)
                : new MemoryAlarm(EngineSettings.of(properties, budget).alarm(), budget, System::nanoTime);
    }

    /**
     * Starts the node. A single node is {@linkplain #isReady ready} when this method returns. A node of a cluster opens
     * the ports of its acceptors when it has found the leader.
     *
     * @throws ConfigurationException if a port is in use, a configured component cannot be loaded, or this node may
     *     not join its cluster; the node is then closed
     */
    public void start() {
        try {
            AcceptorPortChecks.requireFree(configuration);
            memoryWatch.start();
            startAdmin();
            announce(home.peerEndpoint(), member.address());
            member.open();
            LOG.info("Peer port listening on {}", member.address());
            startCmq();
            announce();
            isServing = true;
            housekeeping.start();
            LOG.info(
                    "Serving CMQ at {}; JMS and AMQP are served at {} while this node reaches a leader",
                    cmqEndpoints(),
                    acceptors());
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void announce() {
        AcceptorPortChecks.warnAboutPlaintextAcceptors(configuration.acceptors());
        announce(home.cmqEndpoint(), cmqEndpoints().get(0));
    }

    private static void announce(Path file, Object where) {
        try {
            Files.writeString(file, where.toString());
        } catch (IOException e) {
            throw new ConfigurationException(
                    "cannot write " + file + ", from which CLI commands read this node's endpoint: " + e.getMessage(),
                    e);
        }
    }

    /** Returns whether this node has caught up with the leader, is in contact with a majority, and is not stopping. */
    public boolean isReady() {
        return isServing && member.router().isReady();
    }

    /**
     * Advances the queue clock of a single-node cluster, for tests. Everything that becomes due has been processed when
     * this method returns.
     */
    public void advanceClock(Duration time) {
        for (var each : member.shards().all()) {
            each.queueClock().advance(time);
            each.serving().ifPresent(serving -> serving.broker().catchUp());
        }
    }

    /** Returns a description of what this node is waiting for while it is not ready. */
    public String startState() {
        return member.startState();
    }

    /** Returns the endpoints of the CMQ API. */
    public List<URI> cmqEndpoints() {
        return cmq.endpoints();
    }

    /** Returns the acceptors for JMS and AMQP clients. */
    public List<Acceptor> acceptors() {
        return configuration.acceptors();
    }

    /** Returns the acceptors that serve the given protocol. */
    public List<Acceptor> acceptorsOf(String protocol) {
        return configuration.acceptorsOf(protocol);
    }

    /** Returns the endpoint that serves health checks and metrics. */
    public URI adminEndpoint() {
        return admin.endpoint();
    }

    /**
     * Returns the URL of the web console, or empty if the console is unavailable because it is not on loopback and has
     * no TLS.
     */
    public Optional<URI> consoleUrl() {
        return admin.console();
    }

    ClusterMember member() {
        return member;
    }

    /** Returns the cluster's credentials as known to this node. */
    public List<Credential> credentials() {
        return member.credentials().list();
    }

    /**
     * Stops accepting requests, transfers leadership and shuts down. All acknowledged data is already on the disks of a
     * majority of the nodes.
     */
    @Override
    public void close() {
        isServing = false;
        closeAndLogFailure("announcement", () -> Files.deleteIfExists(home.cmqEndpoint()));
        closeAndLogFailure("peer endpoint file", () -> Files.deleteIfExists(home.peerEndpoint()));
        closeAndLogFailure("client ports", member.router());
        closeAndLogFailure("housekeeping", housekeeping);
        closeAndLogFailure("memory monitor", memoryWatch);
        closeAndLogFailure("CMQ HTTP server", cmq);
        closeAndLogFailure("tenant placement", routing);
        closeAndLogFailure("cluster member", member);
        closeAndLogFailure("pushes", pusher);
        closeAndLogFailure("admin server", admin);
        closeAndLogFailure("console", console);
        closeAndLogFailure("metrics", metrics);
        closeAndLogFailure("instance directory lock", lock);
    }

    private void closeConnectionsOf(String secretId) {
        for (var each : member.shards().all()) {
            each.serving().ifPresent(serving -> serving.broker().closeConnectionsOf(secretId));
        }
    }

    private void startCmq() {
        try {
            cmq.routeTo(member.cmqEndpoints());
            cmq.start();
            member.cmqEndpoints()
                    .announce(cmq.tcpEndpoint().host(), cmq.tcpEndpoint().port());
            LOG.info("CMQ API listening at {}", cmqEndpoints());
        } catch (EndpointException e) {
            throw new ConfigurationException(
                    "CMQ HTTP: " + e.getMessage() + "; change the port with " + Port.CMQ.option() + " or --port-offset",
                    e);
        }
    }

    private void startAdmin() {
        try {
            admin.start();
            admin.console().ifPresent(member::announceConsole);
        } catch (ConfigurationException e) {
            throw e;
        } catch (Exception e) {
            var reason =
                    CauseChain.contains(e, BindException.class) ? "the port is in use" : String.valueOf(e.getMessage());
            throw new ConfigurationException(
                    "admin: cannot listen on " + admin.endpoint().getAuthority() + ": " + reason
                            + "; change the port with " + Port.ADMIN.option() + " or --port-offset",
                    e);
        }
    }

    private static void closeAndLogFailure(String part, AutoCloseable closeable) {
        try {
            closeable.close();
        } catch (Exception e) {
            LOG.error("Failed to close the {} cleanly; the node's shutdown continues", part, e);
        }
    }

    private final class NodeHealth implements Health {
        @Override
        public boolean isReady() {
            // Keeps a load balancer and a rolling update away from a node that rejects its TLS clients.
            return Node.this.isReady() && member.tlsMonitor().loadFailures().isEmpty();
        }

        @Override
        public boolean isLeader() {
            // The broker can be active before the HTTP port is open.
            return isServing
                    && shard.serving()
                            .filter(serving -> serving.broker().isActive())
                            .isPresent();
        }
    }
}
