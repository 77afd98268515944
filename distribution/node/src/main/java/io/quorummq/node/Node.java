/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.admin.Health;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.InstanceDirectoryLock;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.QueuePlugin;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.BrokerConfiguration.Acceptor;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.openwire.OpenWireFields;
import io.quorummq.core.artemis.storage.Storage;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.file.FileTrees;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.memory.MemoryAlarmSettings;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.reflect.PrivateField;
import io.quorummq.node.watchdog.Watchdog;
import io.quorummq.replication.ratis.RatisFields;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. {@link NodeAssembly} lists its services, and is a good starting point for reading the code.
 * A node can be started and closed only once. The HTTP servers and the gateway live as long as the node, whereas the broker exists only
 * while the node is the leader.
 */
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final BrokerConfiguration configuration;

    private final Watchdog watchdog;
    private final NodeAssembly assembly;

    /**
     * Creates, but does not start, an embedded node on a complete instance directory. An embedded node shares its
     * process with other code, such as a test. The heap usage of that process says little about the node, so the memory
     * alarm is disabled unless {@code broker.xml} sets its threshold. The watchdog never ends the process.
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
        PrivateField.resolveAll(ArtemisFields.class);
        PrivateField.resolveAll(OpenWireFields.class);
        PrivateField.resolveAll(RatisFields.class);
        var lock = InstanceDirectoryLock.of(home);
        try {
            configuration = BrokerConfiguration.read(home.brokerXml(), home.directory());
            InstanceValidator.requireNoErrors(home, configuration, random)
                    .forEach(finding -> LOG.warn("{}", finding.text()));
            configuration.warnings().forEach(warning -> LOG.warn("{}: {}", configuration.file(), warning));
            deleteFilesInTransit(home);
            var budget = MemoryBudget.ofThisProcess();
            var alarm = memoryAlarm(configuration, budget, isEmbedded);
            var resources = NodeResources.of(home, configuration, budget, alarm, wall, random);
            watchdog = new Watchdog(resources.self(), home.log(), wall, isEmbedded);
            assembly = new NodeAssembly(resources, lock, new NodeHealth(), watchdog);
            resources.plugins().warnings().forEach(warning -> LOG.warn("{}", warning));
        } catch (RuntimeException e) {
            lock.close();
            throw e instanceof ConfigurationException rejection
                    ? new InstanceValidator(home).withLocation(rejection)
                    : e;
        }
    }

    /** A crash leaves them behind. */
    private static void deleteFilesInTransit(InstanceDirectory home) {
        var directory = home.data().resolve(Storage.TRANSIT_DIRECTORY);
        try {
            FileTrees.delete(directory);
        } catch (IOException e) {
            LOG.warn("Failed to delete the temporary files in {}: {}", directory, e.toString());
        }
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
            startServices();
        } catch (IOException e) {
            close();
            throw new ConfigurationException("this node cannot join its cluster: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            close();
            throw new ConfigurationException(
                    "this node was interrupted while starting and did not finish joining its cluster", e);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** A node that hears of a newer primary ends its leaderships at once, which fails an engine that is starting. */
    private void startServices() throws IOException, InterruptedException {
        try {
            assembly.services().start();
        } catch (ConfigurationException e) {
            if (!assembly.site().isDemoted()) {
                throw e;
            }
            LOG.debug("The start has ended, because the other site has taken over", e);
        }
    }

    /** Returns whether this node has caught up with the leader, is in contact with a majority, and neither hangs nor stops. */
    public boolean isReady() {
        return assembly.serving().isServing()
                && watchdog.isHealthy()
                && assembly.router().isReady();
    }

    /**
     * Advances the queue clock of a single-node cluster, for tests. Everything that becomes due has been processed when
     * this method returns.
     */
    public void advanceClock(Duration time) {
        for (var each : assembly.shards().all()) {
            each.queueClock().advance(time);
            each.serving().ifPresent(serving -> serving.broker().catchUp());
        }
    }

    /** Returns the brokers of the shards that this node serves as their leader. */
    public List<Broker> brokers() {
        return assembly.shards().all().stream()
                .flatMap(shard -> shard.serving().stream())
                .map(serving -> serving.broker().broker())
                .toList();
    }

    /** Returns a description of what this node is waiting for while it is not ready. */
    public String startState() {
        var shards = assembly.shards();
        return assembly.identity()
                .waitingFor()
                .or(() -> shards.dataShards().stream()
                        .filter(shard -> shards.metadata().knowsLeader() && !shard.knowsLeader())
                        .map(shard -> "shard " + shard.name() + ": " + shard.startState())
                        .findFirst())
                .orElseGet(shards.metadata()::startState);
    }

    /** Returns the endpoints of the CMQ API. */
    public List<URI> cmqEndpoints() {
        return assembly.cmq().endpoints();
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
        return assembly.admin().endpoint();
    }

    /**
     * Returns the URL of the web console, or empty if the console is unavailable because it is not on loopback and has
     * no TLS.
     */
    public Optional<URI> consoleUrl() {
        return assembly.admin().console();
    }

    NodeAssembly assembly() {
        return assembly;
    }

    /** Returns the cluster's credentials as known to this node. */
    public List<Credential> credentials() {
        return assembly.credentials().list();
    }

    /**
     * Stops accepting requests, transfers leadership and shuts down. All acknowledged data is already on the disks of a
     * majority of the nodes.
     */
    @Override
    public void close() {
        assembly.services().close();
    }

    private final class NodeHealth implements Health {
        @Override
        public boolean isAlive() {
            return watchdog.isAlive();
        }

        @Override
        public boolean isReady() {
            return Node.this.isReady();
        }

        @Override
        public boolean isLeader() {
            // The broker can be active before the HTTP port is open.
            return assembly.serving().isServing()
                    && watchdog.isHealthy()
                    && assembly.shards()
                            .metadata()
                            .serving()
                            .filter(serving -> serving.broker().isActive())
                            .isPresent();
        }
    }
}
