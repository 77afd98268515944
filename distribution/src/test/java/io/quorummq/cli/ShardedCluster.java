/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.NodeOption;
import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.node.Node;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.system.ReservedPorts;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.qpid.jms.JmsConnectionFactory;

/** A cluster with several shards whose nodes run in this process. Nodes are named n1, n2 and so on. */
public final class ShardedCluster implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofMinutes(2);

    /** The first credential, which is an operator of the default tenant. */
    public static final Credential OPERATOR = new Credential("AKIDoperator", "secretKeyOfTheOperator");

    private final SecureRandom random = new SecureRandom();
    private final Path directory;
    private final int offset;
    private final Map<String, Node> running = new ConcurrentSkipListMap<>();

    /** Creates the instance directories, with ports for one more node, but starts no node. */
    public ShardedCluster(Path directory, int nodes, int shards) throws IOException {
        this(directory, nodes, shards, 1);
    }

    /** Creates the instance directories, with ports for the given number of further nodes, but starts no node. */
    public ShardedCluster(Path directory, int nodes, int shards, int spareNodes) throws IOException {
        this.directory = directory;
        offset = ReservedPorts.offset(nodes + spareNodes);
        var login = Map.of("QUORUMMQ_SECRET_ID", OPERATOR.secretId(), "QUORUMMQ_SECRET_KEY", OPERATOR.secretKey());
        var plan = ClusterPlan.onThisMachine(nodes, PortSettings.withOffset(offset), false)
                .withShards(shards);
        for (var home : initializer(login).create(directory, plan)) {
            var brokerXml = new BrokerXmlEditor(home.directory());
            brokerXml.replace("ReplicationPlugin\">", "$0<property key='rehearsals' value='0'/>");
            brokerXml.replace("timeout.millis:500", "timeout.millis:1250");
        }
    }

    private ShardedCluster(Path directory, int offset) {
        this.directory = directory;
        this.offset = offset;
    }

    /** Reserves the ports for a cluster whose instance directories a command will create. */
    public static ShardedCluster planned(Path directory, int nodes) throws IOException {
        return new ShardedCluster(directory, ReservedPorts.offset(nodes));
    }

    /** Creates a cluster and returns when all of its nodes are ready. */
    public static ShardedCluster started(Path directory, int nodes, int shards) throws IOException {
        var cluster = new ShardedCluster(directory, nodes, shards);
        try {
            cluster.start(IntStream.rangeClosed(1, nodes).mapToObj(n -> "n" + n).toArray(String[]::new));
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private ClusterInitializer initializer(Map<String, String> environment) {
        return new ClusterInitializer(
                new InstallationDirectory(Path.of("..").toAbsolutePath().normalize()),
                new InitialCredentialProvider(environment, random),
                InstantSource.system());
    }

    /** Creates the empty instance directory of a node that is added or replaced, and returns its peer endpoint. */
    public NodeAddress createJoining(String label) {
        var address = new NodeAddress("127.0.0.1", port(label, Port.RAFT));
        initializer(Map.of())
                .createJoining(home("n1"), new NodeOption(label, address), directory.resolve(label), index(label));
        return address;
    }

    /** Starts nodes in parallel, and waits until they are ready. */
    public void start(String... labels) {
        startWithoutWaiting(labels);
        await().atMost(PATIENCE).until(() -> Stream.of(labels).map(this::node).allMatch(Node::isReady));
    }

    /** Starts nodes in parallel, and returns when they have opened their replicas. */
    public void startWithoutWaiting(String... labels) {
        Stream.of(labels).forEach(label -> running.put(label, new Node(home(label), InstantSource.system(), random)));
        inParallel(Stream.of(labels).map(this::node).toList(), Node::start);
    }

    /** Stops nodes gracefully, in parallel. */
    public void stop(String... labels) {
        inParallel(Stream.of(labels).map(running::remove).toList(), Node::close);
    }

    private static void inParallel(List<Node> nodes, Consumer<Node> action) {
        CompletableFuture.allOf(nodes.stream()
                        .map(node ->
                                CompletableFuture.runAsync(() -> action.accept(node), task -> new Thread(task).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    public Node node(String label) {
        return Objects.requireNonNull(running.get(label), label + " is not running");
    }

    public List<String> runningNodes() {
        return List.copyOf(running.keySet());
    }

    public InstanceDirectory home(String label) {
        return InstanceDirectory.at(directory.resolve(label));
    }

    public int port(String label, Port port) {
        return port.defaultNumber() + offset + index(label);
    }

    private static int index(String label) {
        return Integer.parseInt(label.substring(1)) - 1;
    }

    /** Runs a command on the first running node, and returns its output. The command must succeed. */
    public String command(String... words) {
        var result = commandOn(runningNodes().get(0), words);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    public InProcessCommand commandOn(String label, String... words) {
        return InProcessCommand.run(home(label), words);
    }

    public ClusterStatus status() {
        var output =
                commandOn(runningNodes().get(0), "cluster", "status", "--json").output();
        // A note on stderr comes first if the leader is not ready to report the placement.
        return JsonCodec.parse(output.substring(Math.max(0, output.indexOf('{'))), ClusterStatus.class);
    }

    /** Returns the placement of the replicas. The command must succeed. */
    public PlacementStatus plan() {
        return JsonCodec.parse(command("cluster", "plan", "--json"), PlacementStatus.class);
    }

    /** Waits until a running node serves the shard as its leader, and returns that node. */
    public String leaderOf(int shard) {
        return await().atMost(PATIENCE)
                .until(
                        () -> status().shards().get(shard).replicas().stream()
                                .filter(replica -> replica.role().equals(ClusterStatus.ReplicaStatus.LEADER)
                                        && replica.state().equals(ClusterStatus.ReplicaStatus.OK))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow()
                .id();
    }

    /** Opens and starts an AMQP connection to a node. */
    public Connection amqp(String label, Credential login) throws JMSException {
        var connection = new JmsConnectionFactory(
                        "amqp://127.0.0.1:" + port(label, Port.AMQP) + "?jms.connectTimeout=60000")
                .createConnection(login.secretId(), login.secretKey());
        connection.start();
        return connection;
    }

    /** Returns the metrics that a node serves without a login. */
    public String metrics(String label) throws IOException {
        try (var page = URI.create("http://127.0.0.1:" + port(label, Port.ADMIN))
                .resolve("/metrics")
                .toURL()
                .openStream()) {
            return new String(page.readAllBytes(), UTF_8);
        }
    }

    @Override
    public void close() {
        stop(running.keySet().toArray(String[]::new));
    }
}
