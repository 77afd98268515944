/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.cluster;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.config.FirstCredential;
import io.quorummq.config.Home;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.endpoints.Access;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Nodes, usually three, in processes of their own on this machine, made and run by the commands that a user would take. Whatever happens to
 * this process short of {@code kill -9}, nothing of it is left: processes, namespaces, mounts, files.
 */
public final class LocalCluster implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalCluster.class);
    private static final String LOOPBACK = "127.0.0.1";
    /** Where all nodes have their addresses, and this machine for them. */
    public static final String NETWORKS = LOOPBACK + "," + LocalNetwork.ALL;

    private final ClusterSettings settings;
    private final Credential credential;
    private final SecureRandom random;
    private final Waiting waiting;
    private final List<LocalNode> nodes = new ArrayList<>();
    /** What has to be closed, the last one made first. */
    private final Deque<AutoCloseable> made = new ArrayDeque<>();

    private final Thread atExit = new Thread(this::closeAll, "close-cluster");

    private LocalCluster(ClusterSettings settings, SecureRandom random, LongSupplier nanoTime) {
        this.settings = settings;
        this.credential = FirstCredential.generated(random);
        this.random = random;
        this.waiting = new Waiting(nanoTime);
    }

    /** Makes the instances, and what the machine has to have for them; starts none of them. */
    public static LocalCluster create(ClusterSettings settings, SecureRandom random, LongSupplier nanoTime)
            throws IOException, InterruptedException {
        for (var need : settings.needs()) {
            var missing = need.missing();
            if (missing.isPresent()) {
                throw new ClusterFailure(missing.get());
            }
        }
        var cluster = new LocalCluster(settings, random, nanoTime);
        Runtime.getRuntime().addShutdownHook(cluster.atExit);
        try {
            cluster.make();
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private synchronized void make() throws IOException, InterruptedException {
        Files.createDirectories(settings.directory());
        requireEmpty(settings.directory());
        made.push(() -> delete(settings.directory()));
        var commands = new NodeCommands(settings, credential);
        if (has(Need.NETWORK)) {
            var network = LocalNetwork.create(settings.nodes(), random);
            made.push(network);
            commands.create(onMachines(network));
            for (int n = 0; n < settings.nodes(); n++) {
                var own = network.nodes().get(n);
                nodes.add(node(n, own.address(), 0, own, commands));
            }
        } else {
            var offset = FreePorts.offset(settings.nodes(), random);
            commands.create(
                    List.of(instances().toString(), "--nodes", "" + settings.nodes(), "--port-offset", "" + offset));
            for (int n = 0; n < settings.nodes(); n++) {
                nodes.add(node(n, LOOPBACK, offset + n, null, commands));
            }
        }
        made.push(commands);
    }

    private static void requireEmpty(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            if (files.findAny().isPresent()) {
                throw new ClusterFailure(directory + " is not empty");
            }
        }
    }

    private List<String> onMachines(LocalNetwork network) {
        var words = new ArrayList<String>();
        words.add(instances().toString());
        for (int n = 0; n < settings.nodes(); n++) {
            words.add("--node");
            words.add(label(n) + "=" + network.nodes().get(n).address());
        }
        return words;
    }

    private LocalNode node(int n, String host, int portOffset, @Nullable NodeNetwork network, NodeCommands commands)
            throws IOException {
        var home = Home.at(instances().resolve(label(n)));
        speakOpenWire(home.brokerXml());
        var beside = Files.createDirectory(settings.directory().resolve(label(n)));
        NodeDisk disk = null;
        if (has(Need.DISKS)) {
            disk = NodeDisk.over(home.data(), beside.resolve("disk.image"), settings.diskMegabytes());
            made.push(disk);
        }
        var sync = has(Need.SYNC) ? new NodeSync(beside.resolve("sync"), home.data()) : null;
        var clock = has(Need.CLOCK) ? new NodeClock(beside.resolve("clock")) : null;
        return new LocalNode(home, host, portOffset, new NodeParts(network, disk, sync, clock), commands);
    }

    /** Beside what every new home speaks. */
    private static void speakOpenWire(Path brokerXml) throws IOException {
        var text = Files.readString(brokerXml);
        Files.writeString(brokerXml, text.replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,OPENWIRE;"));
    }

    private boolean has(Need need) {
        return settings.needs().contains(need);
    }

    private static String label(int n) {
        return "n" + (n + 1);
    }

    private Path instances() {
        return settings.directory().resolve("cluster");
    }

    /** All of them, n1 first. */
    public List<LocalNode> nodes() {
        return List.copyOf(nodes);
    }

    /** What it was made to be. */
    public ClusterSettings settings() {
        return settings;
    }

    /** To be called before a start: how often each follower then leads on scratch files, which takes seconds of a processor each time. */
    public void rehearse(int times) throws IOException {
        for (var node : nodes) {
            new BrokerXml(node.home())
                    .replace(
                            "(<broker-plugin class-name=\"io.quorummq.replication.ReplicationPlugin\">)",
                            "$1<property key=\"rehearsals\" value=\"" + times + "\"/>");
        }
    }

    /** Starts those that do not run; waits for nothing. */
    public void startAll() throws IOException {
        for (var node : nodes) {
            if (!node.isAlive()) {
                node.start();
            }
        }
    }

    /** From now on all nodes together have so much of one processor, until they have all again. */
    public synchronized void limitProcessors(double processors) throws IOException {
        made.push(ProcessorLimit.of(
                processors, nodes.stream().flatMap(LocalNode::processes).toList()));
    }

    /** See {@link #limitProcessors}. */
    public synchronized void unlimitProcessors() throws Exception {
        made.pop().close();
    }

    /** Kills all at once, as when the power fails but the disks do not. */
    public void killAll() {
        nodes.parallelStream().forEach(LocalNode::kill);
    }

    /** The one that says that its broker is active. */
    public Optional<LocalNode> leader() {
        return nodes.stream().filter(LocalNode::isLeader).findFirst();
    }

    /** Those that run and do not lead. */
    public List<LocalNode> followers() {
        return nodes.stream().filter(node -> node.isAlive() && !node.isLeader()).toList();
    }

    /** Waits until one leads whose broker serves. */
    public LocalNode awaitLeader(Duration max) throws InterruptedException {
        return await(max, node -> true, "there is no leader");
    }

    /** Waits until one leads that is not this one, which may believe that it does. */
    public LocalNode awaitOtherLeader(LocalNode before, Duration max) throws InterruptedException {
        return await(max, node -> node != before, "no other node has replaced " + before.label() + " as the leader");
    }

    private LocalNode await(Duration max, Predicate<LocalNode> isMeant, String otherwise) throws InterruptedException {
        return waiting.forSome(
                        max,
                        () -> nodes.stream()
                                .filter(isMeant)
                                .filter(LocalNode::isLeader)
                                .findFirst())
                .orElseThrow(() -> failure(otherwise + " after " + max.toSeconds() + " s"));
    }

    /** Waits until all nodes serve, one of them leads, and the others have caught up; fails at once if a process has ended. */
    public void awaitWhole(Duration max) throws InterruptedException {
        if (!waiting.until(max, () -> !areAlive() || isWhole())) {
            throw failure("the cluster is not healthy after " + max.toSeconds() + " s");
        }
        if (!areAlive()) {
            throw failure("a node exited unexpectedly");
        }
    }

    /** The same on a machine of unknown speed: waits on for as long as a node gets any further. */
    public void awaitStarted(Duration stillMax) throws InterruptedException {
        if (!waiting.whileChanging(stillMax, this::stages, () -> !areAlive() || isWhole())) {
            throw failure("no node made progress for " + stillMax.toSeconds() + " s");
        }
        if (!areAlive()) {
            throw failure("a node exited unexpectedly");
        }
    }

    /** Fails if the process of any node has exited. */
    public void requireAlive() {
        nodes.forEach(LocalNode::requireAlive);
    }

    /** One line for each node that has ever run out of memory, even if it was restarted since. */
    public List<String> outOfMemoryErrors() {
        return nodes.stream()
                .flatMap(node ->
                        node.outOfMemoryError().map(line -> node.label() + " ran out of memory: " + line).stream())
                .toList();
    }

    /** How far each node is, in words. */
    public String stages() {
        return nodes.stream().map(node -> node.label() + " " + node.stage()).collect(Collectors.joining(", "));
    }

    private boolean areAlive() {
        return nodes.stream().allMatch(LocalNode::isAlive);
    }

    private boolean isWhole() {
        return nodes.stream().allMatch(LocalNode::isReady)
                && nodes.stream().filter(LocalNode::isFollowedClosely).count() == 1;
    }

    private ClusterFailure failure(String what) {
        return new ClusterFailure(what + ":\n" + lastWords());
    }

    /** The end of what all nodes printed and logged. */
    public String lastWords() {
        return nodes.stream().map(LocalNode::lastWords).collect(Collectors.joining("\n"));
    }

    /** How clients reach it. */
    public Access access() {
        return new Access(
                nodes.stream()
                        .map(node -> URI.create("http://" + node.at(Port.CMQ)))
                        .toList(),
                nodes.stream().map(node -> node.at(Port.CORE)).toList(),
                nodes.stream().map(node -> node.at(Port.AMQP)).toList(),
                credential);
    }

    /** A client of one node's own CMQ endpoint. */
    public CmqClient cmq(LocalNode node) {
        return new CmqClient(
                URI.create("http://" + node.at(Port.CMQ)),
                credential,
                CmqClientSettings.DEFAULT,
                InstantSource.system(),
                random);
    }

    /** Runs one of the commands of an instance to its end. */
    public Outcome command(LocalNode by, String... words) throws IOException, InterruptedException {
        return by.command(words);
    }

    /** Copies what the nodes printed and logged into a directory, which is made. */
    public void keepLogs(Path directory) throws IOException {
        Files.createDirectories(directory);
        for (var node : nodes) {
            for (var log : node.logs()) {
                var kept = directory.resolve(node.label() + "-" + log.getFileName());
                Files.copy(log, kept, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** Kills what runs, and removes what was made; what cannot be removed is logged. */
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
                LOG.warn("Failed to clean up a cluster resource: {}", e.getMessage());
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
