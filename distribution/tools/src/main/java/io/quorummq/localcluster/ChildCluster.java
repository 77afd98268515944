/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.file.FileTrees;
import io.quorummq.core.thread.Poller;
import io.quorummq.endpoints.ClusterEndpoints;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster whose nodes run as child processes, and are created and started with the same commands that a user would
 * run. Unless this process is ended with {@code kill -9}, all processes and files are cleaned up.
 */
public class ChildCluster<N extends ChildNode> implements AutoCloseable {
    static final Duration POLL_PERIOD = Duration.ofMillis(20);
    static final String LOOPBACK = "127.0.0.1";
    private static final int NODES = 3;
    private static final Logger LOG = LoggerFactory.getLogger(ChildCluster.class);

    final Credential credential;
    final SecureRandom random;
    final Poller poller;
    final NodeCommands commands;
    final List<N> nodes = new CopyOnWriteArrayList<>();
    /** The resources to close, in reverse order of creation. */
    final Deque<AutoCloseable> made = new ArrayDeque<>();

    private final Path directory;
    private final Thread atExit = new Thread(this::closeAll, "close-cluster");

    ChildCluster(ChildSettings settings, SecureRandom random, LongSupplier nanoTime) {
        this.directory = settings.directory();
        this.credential = Credential.generate(random);
        this.random = random;
        this.poller = new Poller(nanoTime, Poller.SYSTEM.sleeper());
        this.commands = new NodeCommands(settings, credential);
    }

    /** Creates the instance directories of three nodes on free ports, without starting them. */
    public static ChildCluster<ChildNode> create(ChildSettings settings, SecureRandom random, LongSupplier nanoTime)
            throws IOException, InterruptedException {
        var cluster = new ChildCluster<>(settings, random, nanoTime);
        cluster.setUp(() -> {
            var offset = cluster.reservePorts(NODES);
            cluster.commands.create(
                    List.of(cluster.instances().toString(), "--nodes=" + NODES, "--port-offset=" + offset));
            for (int n = 0; n < NODES; n++) {
                var home = InstanceDirectory.at(cluster.instances().resolve(label(n)));
                enableOpenWire(home.brokerXml());
                cluster.nodes.add(new ChildNode(home, LOOPBACK, offset + n, cluster.commands));
            }
        });
        return cluster;
    }

    /** Creates the cluster's directory and then its nodes. Closes the cluster if that fails. */
    final synchronized void setUp(NodeCreation creation) throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(atExit);
        try {
            Files.createDirectories(directory);
            requireEmpty(directory);
            made.push(() -> FileTrees.delete(directory));
            creation.run();
            made.push(commands);
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Reserves the ports of the given number of nodes until the cluster is closed, and returns their offset. */
    final int reservePorts(int count) throws IOException {
        var ports = FreePortFinder.reserve(count, random);
        made.push(ports);
        return ports.offset();
    }

    private static void requireEmpty(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            if (files.findAny().isPresent()) {
                throw new ClusterFailure(directory + " is not empty; a test cluster needs an empty or new directory");
            }
        }
    }

    /** Enables OpenWire in addition to the default protocols of a new instance. */
    static void enableOpenWire(Path brokerXml) throws IOException {
        var text = Files.readString(brokerXml);
        Files.writeString(brokerXml, text.replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,OPENWIRE;"));
    }

    static String label(int n) {
        return "n" + (n + 1);
    }

    Path instances() {
        return directory.resolve("cluster");
    }

    /** Returns the nodes in the order of their labels, except those that were killed for good or removed. */
    public List<N> nodes() {
        return List.copyOf(nodes);
    }

    /**
     * Sets how many warm-ups each follower runs, in which it acts as a leader on scratch files. Each takes seconds of
     * CPU time. Must be called before the nodes are started.
     */
    public void setWarmUps(int times) throws IOException {
        setReplicationProperty("rehearsals", times);
    }

    void setReplicationProperty(String key, int value) throws IOException {
        setProperty("ReplicationPlugin", key, value);
    }

    void setProperty(String plugin, String key, Object value) throws IOException {
        for (var node : nodes) {
            new BrokerXmlEditor(node.home()).addProperty(plugin, key, value);
        }
    }

    /** Starts all nodes that are not running, without waiting for them. */
    public void startAll() throws IOException {
        for (var node : nodes) {
            if (!node.isAlive()) {
                node.start();
            }
        }
    }

    /** Waits until there is a leader with an active broker. */
    public N awaitLeader(Duration max) throws InterruptedException {
        return await(max, ChildNode::isLeader, "there is no leader");
    }

    N await(Duration max, Predicate<N> isMeant, String otherwise) throws InterruptedException {
        return poller.poll(
                        max, POLL_PERIOD, () -> nodes.stream().filter(isMeant).findFirst(), Optional::isPresent)
                .orElseThrow(() -> failure(otherwise + " after " + max.toSeconds() + " s"));
    }

    /**
     * Waits until all nodes are ready and have caught up with a leader, for as long as any node makes progress.
     * Suitable for a machine of unknown speed.
     */
    public void awaitStarted(Duration stillMax) throws InterruptedException {
        if (!poller.whileChanging(stillMax, POLL_PERIOD, this::stages, () -> !areAlive() || isHealthy())) {
            throw failure("no node made progress for " + stillMax.toSeconds() + " s");
        }
        if (!areAlive()) {
            throw failure("a node exited unexpectedly");
        }
    }

    /** Describes the startup stage of each node. */
    public String stages() {
        return nodes.stream().map(node -> node.label() + " " + node.stage()).collect(Collectors.joining(", "));
    }

    boolean areAlive() {
        return nodes.stream().allMatch(ChildNode::isAlive);
    }

    boolean isHealthy() {
        return nodes.stream().allMatch(ChildNode::isReady)
                && nodes.stream().filter(ChildNode::isLeaderWithFollowersInSync).count() == 1;
    }

    ClusterFailure failure(String what) {
        return new ClusterFailure(what + ":\n" + recentOutput());
    }

    /** Returns the last lines of every node's output and log. */
    public String recentOutput() {
        return nodes.stream().map(ChildNode::recentOutput).collect(Collectors.joining("\n"));
    }

    /** Returns the endpoints and the credential with which clients reach the cluster. */
    public ClusterEndpoints access() {
        return access(credential);
    }

    /** Returns the endpoints together with another credential, such as a tenant's. */
    public ClusterEndpoints access(Credential login) {
        return new ClusterEndpoints(
                nodes.stream()
                        .map(node -> URI.create("http://" + node.at(Port.CMQ)))
                        .toList(),
                nodes.stream().map(node -> node.at(Port.CORE)).toList(),
                nodes.stream().map(node -> node.at(Port.AMQP)).toList(),
                login);
    }

    /** Kills all processes and removes all created resources. Resources that cannot be removed are logged. */
    @Override
    public void close() {
        closeAll();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException endingAlready) {
            LOG.debug("The shutdown hook is already running", endingAlready);
        }
    }

    private synchronized void closeAll() {
        while (!made.isEmpty()) {
            var next = made.pop();
            try {
                next.close();
            } catch (Exception e) {
                LOG.warn(
                        "Failed to clean up a cluster resource after the test run; it may have to be removed "
                                + "manually: {}",
                        e.getMessage());
            }
        }
    }

    interface NodeCreation {
        void run() throws IOException, InterruptedException;
    }
}
