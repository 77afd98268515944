/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.node.watchdog.Watchdog;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster for tests and benchmarks. It can have any number of nodes and shards, and can give each node its own
 * network, disk and clock, into which faults are injected. Closing it also removes these.
 */
public final class LocalCluster extends ChildCluster<LocalNode> {
    private static final int REPORT_LENGTH_MAX = 10_000;
    private static final Duration LEADER_MAX = Duration.ofMinutes(1);
    /** The networks that contain the IP addresses of all nodes, and the addresses at which they reach this machine. */
    public static final String NETWORKS = LOOPBACK + "," + LocalNetwork.ALL;

    /** The largest number of nodes, including spare ones, whose ports do not overlap on one machine. */
    public static final int NODES_MAX = 9;

    private final ClusterSettings settings;
    private final LocalPlacement placement;
    private final List<NodeSlot> slots = new ArrayList<>();

    /** Also has the nodes that were killed for good or removed. */
    private final List<LocalNode> created = new CopyOnWriteArrayList<>();

    private volatile int shardCount;
    private volatile boolean isHangFailure;

    private LocalCluster(ClusterSettings settings, SecureRandom random, LongSupplier nanoTime) {
        super(settings.ofProcesses(), random, nanoTime);
        this.shardCount = settings.shards();
        this.settings = settings;
        this.placement = new LocalPlacement(this, poller);
    }

    /** Creates the instance directories and the system resources that they need, without starting any node. */
    public static LocalCluster create(ClusterSettings settings, SecureRandom random, LongSupplier nanoTime)
            throws IOException, InterruptedException {
        for (var need : settings.needs()) {
            var missing = need.missing();
            if (missing.isPresent()) {
                throw new ClusterFailure(missing.get());
            }
        }
        var cluster = new LocalCluster(settings, random, nanoTime);
        cluster.setUp(cluster::createNodes);
        return cluster;
    }

    private void createNodes() throws IOException, InterruptedException {
        var capacity = settings.nodes() + settings.spareNodes();
        var words = new ArrayList<>(List.of(instances().toString()));
        if (has(FaultPrerequisite.NETWORK)) {
            var network = LocalNetwork.create(capacity, random);
            made.push(network);
            network.nodes().forEach(own -> slots.add(new NodeSlot(own.address(), 0, own)));
            IntStream.range(0, settings.nodes())
                    .forEach(n ->
                            words.add("--node=" + label(n) + "=" + slots.get(n).host()));
        } else {
            var offset = reservePorts(capacity);
            IntStream.range(0, capacity).forEach(n -> slots.add(new NodeSlot(LOOPBACK, offset + n, null)));
            words.addAll(List.of("--nodes=" + settings.nodes(), "--port-offset=" + offset));
        }
        if (settings.shards() > 1) {
            words.add("--shards=" + settings.shards());
        }
        commands.create(words);
        for (int n = 0; n < settings.nodes(); n++) {
            setUpNextNode();
        }
        made.push(placement::disconnect);
    }

    private LocalNode setUpNextNode() throws IOException {
        var node = setUp(InstanceDirectory.at(instances().resolve(label(created.size()))));
        nodes.add(node);
        return node;
    }

    private LocalNode setUp(InstanceDirectory home) throws IOException {
        var n = created.size();
        enableOpenWire(home.brokerXml());
        var beside = Files.createDirectory(settings.directory().resolve(label(n)));
        NodeDisk disk = null;
        if (has(FaultPrerequisite.DISKS)) {
            disk = NodeDisk.mountOver(home.data(), beside.resolve("disk.image"), settings.diskMegabytes());
            made.push(disk);
        }
        var sync = has(FaultPrerequisite.SYNC) ? new FsyncFaultInjector(beside.resolve("sync"), home.data()) : null;
        var clock = has(FaultPrerequisite.CLOCK) ? new NodeClock(beside.resolve("clock")) : null;
        var slot = slots.get(n);
        var layers = new NodeFaultLayers(slot.network(), disk, sync, clock);
        var node = new LocalNode(home, slot.host(), slot.portOffset(), layers, commands);
        created.add(node);
        return node;
    }

    private boolean has(FaultPrerequisite need) {
        return settings.needs().contains(need);
    }

    /** Returns the node with the given label, which must be one of {@link #nodes}. */
    public LocalNode node(String label) {
        return nodes.stream()
                .filter(node -> node.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new ClusterFailure("the test cluster has no node " + label + "; it has " + nodes));
    }

    /** Admits the next spare node to the running cluster, without starting it. It gets the configuration of n1. */
    public synchronized LocalNode addNode() throws IOException, InterruptedException {
        var n = created.size();
        if (n == slots.size()) {
            throw new IllegalStateException(
                    "cannot add a test node: all " + settings.spareNodes() + " spare nodes have been used");
        }
        var slot = slots.get(n);
        // Only the first instance has the key of the certificate authority, and the offset is added to its ports.
        created.get(0)
                .commandOutput(
                        "cluster",
                        "add",
                        label(n) + "=" + slot.host() + ":" + (Port.RAFT.defaultNumber() + slot.portOffset()),
                        "--directory=" + instances().resolve(label(n)),
                        "--port-offset=" + (slot.portOffset() - slots.get(0).portOffset()));
        var node = setUpNextNode();
        // The processes must be killed before the new disk is unmounted.
        made.push(commands);
        return node;
    }

    /**
     * Makes the spare nodes a standby site of the running cluster, without starting them. They get the configuration of
     * n1, and do not count among the {@link #nodes}. The cluster must have a network.
     */
    public synchronized List<LocalNode> createStandby() throws IOException, InterruptedException {
        var directory = settings.directory().resolve("standby");
        var spare = IntStream.range(created.size(), slots.size()).boxed().toList();
        var words = new ArrayList<>(List.of("standby", "create", directory.toString()));
        spare.forEach(n -> words.add("--node=" + label(n) + "=" + slots.get(n).host()));
        created.get(0).commandOutput(words.toArray(String[]::new));
        var standby = new ArrayList<LocalNode>();
        for (var n : spare) {
            standby.add(setUp(InstanceDirectory.at(directory.resolve(label(n)))));
        }
        made.push(commands);
        return standby;
    }

    /** Kills a node and never starts it again. It keeps its vote in shard 0, so the cluster is not healthy until {@link
     * #removeNode} has been called.
     */
    public void killForGood(LocalNode node) {
        nodes.remove(node);
        node.kill();
    }

    /** Removes a dead or drained node from the running cluster, and then kills it. */
    public void removeNode(LocalNode node) throws IOException, InterruptedException {
        awaitLeader(LEADER_MAX).commandOutput("cluster", "remove", node.label());
        killForGood(node);
    }

    /** Returns the operator's controls for the placement of replicas. */
    public LocalPlacement placement() {
        return placement;
    }

    /** Returns the number of shards. An added shard counts once {@link LocalShards#list} has reported it. */
    public int shardCount() {
        return shardCount;
    }

    void setShardCount(int count) {
        shardCount = count;
    }

    /** Returns the operator's controls for shards and their tenants. */
    public LocalShards shards() {
        return new LocalShards(this, random);
    }

    /** Returns the settings that the cluster was created with. */
    public ClusterSettings settings() {
        return settings;
    }

    /** Keeps the cluster from moving leaders on its own. Must be called before the nodes are started. */
    public void disableLeaderBalancing() throws IOException {
        setLeaderBalanceDelay(Duration.ZERO);
    }

    /** Sets how long a node must have been responsive before it is given leaders. Applies from the nodes' next start. */
    public void setLeaderBalanceDelay(Duration delay) throws IOException {
        setReplicationProperty("leader-balance-seconds", Math.toIntExact(delay.toSeconds()));
    }

    /**
     * Sets how long a node must be silent before its replicas are rebuilt. Must be called before the nodes are started.
     */
    public void setHealingDelay(Duration delay) throws IOException {
        setReplicationProperty("heal-after-seconds", Math.toIntExact(delay.toSeconds()));
    }

    /**
     * Lets replicas move to any node that has room, however full this machine's disk already is. Must be called before
     * the nodes are started.
     */
    public void disableCopyDiskLimit() throws IOException {
        setReplicationProperty("copy-disk-percent-max", 100);
    }

    /** Keeps the cluster from splitting shards on its own. Must be called before the nodes are started. */
    public void disableAutomaticSplits() throws IOException {
        setReplicationProperty("split-queues", 0);
        setReplicationProperty("split-bytes", 0);
        setReplicationProperty("split-busy-seconds", 0);
    }

    /**
     * Makes the cluster split a shard as soon as it has the given number of queues, and for no other reason. Must be
     * called before the nodes are started.
     */
    public void setSplitThreshold(int queues) throws IOException {
        setReplicationProperty("split-queues", queues);
        setReplicationProperty("split-busy-seconds", 0);
        setReplicationProperty("split-check-seconds", 2);
        setReplicationProperty("split-pause-seconds", 1);
    }

    /**
     * Lets a tenant have the given number of CMQ queues, even on one shard and whatever the heap. Must be called before
     * the nodes are started.
     */
    public void setQueueLimit(int queues) throws IOException {
        setProperty("CmqBridge", "max-queues", queues);
        // This limit also counts the broker's own queues and those of other tenants.
        setProperty("QueuePlugin", "queues-max", 2 * queues);
    }

    /** Lets REST clients log in to nodes in network namespaces. Must be called before the nodes are started. */
    public void allowPlaintextRest() throws IOException {
        setProperty("CmqBridge", "rest-allow-plaintext", true);
    }

    /** Limits all nodes together to the given number of CPUs, until the limit is removed. */
    public synchronized void limitProcessors(double processors) throws IOException {
        made.push(ProcessorLimit.of(
                processors,
                ProcessorLimit.USUAL_PERIOD,
                nodes.stream().flatMap(LocalNode::processes).toList()));
    }

    /** Limits one node to the given number of CPUs in each period, until the cluster is closed. */
    public synchronized ProcessorLimit limitProcessors(LocalNode node, double processors, Duration period)
            throws IOException {
        var limit = ProcessorLimit.of(processors, period, node.processes().toList());
        made.push(limit);
        return limit;
    }

    /** See {@link #limitProcessors(double)}. */
    public synchronized void unlimitProcessors() throws Exception {
        made.pop().close();
    }

    /** Kills all nodes at once, as in a power failure that does not affect the disks. */
    public void killAll() {
        nodes.parallelStream().forEach(LocalNode::kill);
    }

    /** Returns the node that reports an active broker, if any. */
    public Optional<LocalNode> leader() {
        return nodes.stream().filter(LocalNode::isLeader).findFirst();
    }

    /** Returns the running nodes that are not the leader. */
    public List<LocalNode> followers() {
        return nodes.stream().filter(node -> node.isAlive() && !node.isLeader()).toList();
    }

    /** Waits until the given shard has a leader. */
    public LocalNode awaitLeader(int shard, Duration max) throws InterruptedException {
        return await(max, node -> node.isLeader(shard), "shard " + shard + " has no leader");
    }

    /**
     * Waits until a node other than the given one is the leader. The given node may still believe that it is the
     * leader.
     */
    public LocalNode awaitOtherLeader(LocalNode before, Duration max) throws InterruptedException {
        return awaitOtherLeader(0, before, max);
    }

    /** Like {@link #awaitOtherLeader(LocalNode, Duration)}, for the given shard. */
    public LocalNode awaitOtherLeader(int shard, LocalNode before, Duration max) throws InterruptedException {
        return await(
                max,
                node -> node != before && node.isLeader(shard),
                "no other node has replaced " + before.label() + " as the leader");
    }

    /**
     * Waits until all nodes are ready, every shard has a leader, and its followers have caught up. Fails immediately if a
     * process has exited.
     */
    public void awaitHealthy(Duration max) throws InterruptedException {
        if (!poller.until(max, POLL_PERIOD, () -> !areAlive() || isHealthy())) {
            throw failure("the cluster is not healthy after " + max.toSeconds() + " s");
        }
        if (!areAlive()) {
            throw failure("a node exited unexpectedly");
        }
    }

    /** Idles, and then waits until no node is in its warm-up, during which it would take longer to become the leader. */
    public void settle(Duration idle, Duration max) throws IOException, InterruptedException {
        poller.sleep(idle);
        var begun = poller.nanoTicker().getAsLong();
        for (var node : nodes()) {
            if (!poller.until(max.minus(poller.since(begun)), POLL_PERIOD, () -> !node.isWarmingUp())) {
                throw new IOException(node + " is still warming up after " + max.toSeconds() + " s");
            }
        }
    }

    /** Fails if the process of any node has exited. */
    public void requireAlive() {
        nodes.forEach(LocalNode::requireAlive);
    }

    /** Returns a line for each node that has ever run out of memory or hung, even if it has been restarted since. */
    public List<String> fatalErrors() {
        return Stream.concat(reported(OutOfMemoryError.class.getName(), "ran out of memory"), hangs())
                .toList();
    }

    private Stream<String> hangs() {
        return reported(Watchdog.FINDING, "hung");
    }

    private Stream<String> reported(String text, String meaning) {
        return created.stream()
                .flatMap(node -> node.output()
                        .lines()
                        .filter(line -> line.contains(text))
                        .limit(1)
                        .map(line -> node.label() + " " + meaning + ": " + line));
    }

    /** Sets whether {@link #close} fails if a node's watchdog has found a hang, which a failover would otherwise hide. */
    public void failOnHang(boolean isFailure) {
        isHangFailure = isFailure;
    }

    @Override
    boolean isHealthy() {
        return super.isHealthy() && areOtherShardsHealthy();
    }

    private boolean areOtherShardsHealthy() {
        if (shardCount == 1) {
            return true;
        }
        var scrapes = nodes.stream().map(LocalNode::metricsIfLive).toList();
        return IntStream.range(1, shardCount)
                .allMatch(shard -> scrapes.stream()
                                .filter(node -> node.isLeaderWithFollowersInSync(shard))
                                .count()
                        == 1);
    }

    /** Returns a client for the CMQ endpoint of the given node. */
    public CmqClient cmq(LocalNode node) {
        return cmq(node, credential);
    }

    /** Returns a client for the CMQ endpoint of the given node that uses another credential. */
    public CmqClient cmq(LocalNode node, Credential login) {
        return new CmqClient(
                URI.create("http://" + node.at(Port.CMQ)),
                login,
                CmqClientSettings.DEFAULT,
                InstantSource.system(),
                random);
    }

    /** Runs a CLI command on the given node's instance directory and waits for it to exit. */
    public NodeCommandResult command(LocalNode by, String... words) throws IOException, InterruptedException {
        return by.command(words);
    }

    /** Copies the nodes' output and logs to the given directory, creating it if necessary. */
    public void keepLogs(Path directory) throws IOException {
        Files.createDirectories(directory);
        for (var node : created) {
            for (var log : node.logs()) {
                var kept = directory.resolve(node.label() + "-" + log.getFileName());
                Files.copy(log, kept, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /**
     * Kills all processes and removes all created resources. Resources that cannot be removed are logged. Fails if a node that
     * checks its lock order has reported a violation.
     */
    @Override
    public void close() {
        var violations = created.stream().flatMap(node -> lockOrderViolation(node.output()).stream());
        var failures = Stream.concat(isHangFailure ? hangs() : Stream.empty(), violations)
                .toList();
        isHangFailure = false;
        super.close();
        if (!failures.isEmpty()) {
            throw new ClusterFailure(String.join("\n", failures));
        }
    }

    /** Returns the first violation of the lock order that a node has logged, with the beginning of its stack trace. */
    public static Optional<String> lockOrderViolation(String output) {
        var start = output.indexOf("Lock order violated");
        return start < 0
                ? Optional.empty()
                : Optional.of(output.substring(start, Math.min(output.length(), start + REPORT_LENGTH_MAX)));
    }

    /** The IP address and the ports that are reserved for one node. */
    private record NodeSlot(
            String host, int portOffset, @Nullable NodeNetwork network) {}
}
