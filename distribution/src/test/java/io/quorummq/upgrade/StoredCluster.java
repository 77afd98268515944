/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static io.quorummq.upgrade.ReleaseFixtures.LOGIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.node.Node;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Runs the current version in this process on instance directories that an earlier release created and filled, with a
 * client of each kind. The nodes' clock can be advanced while they are stopped.
 */
final class StoredCluster implements AutoCloseable, InstantSource {
    private static final Duration START_MAX = Duration.ofMinutes(2);
    private static final String FACTS = "facts.properties";
    private static final String RESTORED = "restored";

    private final String archive;
    private final ReleasePorts ports;
    private final StoredPushEndpoint endpoint;
    private final List<InstanceDirectory> homes;
    private final Properties facts = new Properties();
    private final SecureRandom random = new SecureRandom();
    private Duration behind;
    private RunningCluster running;

    /**
     * Unpacks the instance directories and starts their nodes with a clock that resumes from the time at which the data
     * was written.
     */
    static StoredCluster withStoredClock(ReleaseFixtures release, String archive, Path directory) throws Exception {
        release.unpack(archive, directory);
        return open(release, archive, directory, true);
    }

    /**
     * Unpacks the instance directories and starts their nodes with the system clock, which CLI commands need for their
     * signed requests.
     */
    static StoredCluster withSystemClock(ReleaseFixtures release, String archive, Path directory) throws Exception {
        release.unpack(archive, directory);
        return open(release, archive, directory, false);
    }

    /**
     * Restores a backup into a new instance with the default configuration, and starts and resumes it with the stored
     * clock.
     *
     * @param recording the unpacked archive whose facts describe the backup
     * @param savedFiles the files to copy from it, as an operator would from a separate copy
     */
    static StoredCluster restored(
            ReleaseFixtures release, Path backup, Path recording, Path directory, String... savedFiles)
            throws Exception {
        var home = create(release, directory);
        new BrokerXmlEditor(home.directory()).replace("<journal-file-size>10M<", "<journal-file-size>1M<");
        var restore = InProcessCommand.run(home, "restore", backup.toString());
        assertThat(restore.exitCode()).as(restore.output()).isZero();
        copy(recording, directory, FACTS);
        copy(recording, directory, savedFiles);
        return open(release, RESTORED, directory, true);
    }

    /** Starts a new cluster with the configuration of an unpacked recording, none of its data, and the system clock. */
    static StoredCluster empty(ReleaseFixtures release, Path recording, Path directory) throws Exception {
        create(release, directory);
        copy(recording, directory, FACTS);
        copy(recording, directory, release.configurationFiles());
        return open(release, "empty", directory, false);
    }

    private static void copy(Path recording, Path directory, String... names) throws IOException {
        for (var name : names) {
            Files.createDirectories(directory.resolve(name).getParent());
            Files.copy(recording.resolve(name), directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Creates the instance n1 of the current version, with the ports and the first credential of a recording. */
    static InstanceDirectory create(ReleaseFixtures release, Path directory) {
        return new ClusterInitializer(
                        new InstallationDirectory(Path.of("..").toAbsolutePath().normalize()),
                        new InitialCredentialProvider(NodeProcesses.LOGIN_VARIABLES, new SecureRandom()),
                        InstantSource.system())
                .createSingleNode(directory.resolve("n1"), ClusterPlan.singleNode(release.ports(), false));
    }

    private static StoredCluster open(ReleaseFixtures release, String archive, Path directory, boolean goesOn)
            throws Exception {
        var ports = new ReleasePorts(release);
        try {
            return new StoredCluster(release, ports, archive, directory, goesOn);
        } catch (Exception | AssertionError e) {
            ports.close();
            throw e;
        }
    }

    private StoredCluster(ReleaseFixtures release, ReleasePorts ports, String archive, Path directory, boolean goesOn)
            throws Exception {
        this.archive = archive;
        this.ports = ports;
        endpoint = new StoredPushEndpoint(release.pushPort());
        try (var in = Files.newBufferedReader(directory.resolve(FACTS));
                var files = Files.list(directory)) {
            facts.load(in);
            homes = files.filter(Files::isDirectory)
                    .sorted()
                    .map(InstanceDirectory::at)
                    .toList();
        }
        for (var home : homes) {
            // Disable the follower warm-up, which takes seconds of CPU time and does not use the stored data.
            if (!Files.readString(home.brokerXml()).contains("rehearsals")) {
                new BrokerXmlEditor(home.directory())
                        .replace("ReplicationPlugin\">", "$0<property key=\"rehearsals\" value=\"0\"/>");
            }
        }
        behind = goesOn ? Duration.between(Instant.ofEpochMilli(number("filled-at")), Instant.now()) : Duration.ZERO;
        running = start(archive.equals(RESTORED));
    }

    /** Starts the nodes concurrently, because each waits for another in order to elect a leader. */
    private RunningCluster start(boolean isPaused) throws JMSException {
        var starting = homes.stream()
                .map(home -> CompletableFuture.supplyAsync(() -> {
                    var node = new Node(home, this, random);
                    node.start();
                    return node;
                }))
                .toList();
        try {
            var nodes = starting.stream().map(CompletableFuture::join).toList();
            if (isPaused) {
                await().atMost(START_MAX)
                        .until(() -> InProcessCommand.run(homes.get(0), "cluster", "resume")
                                        .exitCode()
                                == 0);
            }
            return connectTo(nodes);
        } catch (JMSException | RuntimeException e) {
            // A node would end the process, and hide this failure, when JUnit deletes its directory.
            starting.forEach(node -> node.thenAccept(Node::close)
                    .orTimeout(START_MAX.toSeconds(), TimeUnit.SECONDS)
                    .exceptionally(notRunning -> null)
                    .join());
            throw e;
        }
    }

    private RunningCluster connectTo(List<Node> nodes) throws JMSException {
        await().atMost(START_MAX).until(() -> nodes.stream().allMatch(Node::isReady));
        return new RunningCluster(
                nodes,
                cmq(nodes, LOGIN),
                connect(new ActiveMQConnectionFactory(coreAddress(nodes)), "core-client"),
                connect(
                        new JmsConnectionFactory(
                                "failover:" + addresses(nodes, "amqp", "amqp") + "?failover.maxReconnectDelay=100"),
                        "amqp-client"));
    }

    private static String coreAddress(List<Node> nodes) {
        return addresses(nodes, "core", "tcp") + "?reconnectAttempts=0&failoverAttempts=-1"
                + "&useTopologyForLoadBalancing=false&initialConnectAttempts=100&retryInterval=50&callTimeout=10000";
    }

    private static String addresses(List<Node> nodes, String acceptor, String protocol) {
        return "(" + String.join(",", urls(nodes, acceptor, protocol)) + ")";
    }

    private static List<String> urls(List<Node> nodes, String acceptor, String protocol) {
        return nodes.stream()
                .flatMap(node -> node.acceptors().stream())
                .filter(each -> each.name().equals(acceptor))
                .map(each -> protocol + "://" + each.host() + ":" + each.port())
                .toList();
    }

    private static Connection connect(ConnectionFactory factory, String clientId) throws JMSException {
        var connection = factory.createConnection(LOGIN.secretId(), LOGIN.secretKey());
        connection.setClientID(clientId);
        connection.start();
        return connection;
    }

    private CmqClient cmq(List<Node> nodes, Credential credential) {
        // Use a node that may have to forward requests to the leader.
        var endpoint = nodes.get(nodes.size() - 1).cmqEndpoints().get(0);
        return new CmqClient(endpoint, credential, CmqClientSettings.DEFAULT, this, new Random(1));
    }

    /** Stops all nodes, advances the clock by the given time, and starts them again. */
    void restartAfter(Duration time) throws JMSException {
        running.close();
        behind = behind.minus(time);
        running = start(false);
    }

    CmqClient cmq() {
        return running.cmq;
    }

    /** Returns a client for another credential, which the caller must close. */
    CmqClient cmq(Credential credential) {
        return cmq(running.nodes, credential);
    }

    Connection core() {
        return running.core;
    }

    Connection amqp() {
        return running.amqp;
    }

    XAConnection xa() throws JMSException {
        return new ActiveMQXAConnectionFactory(coreAddress(running.nodes))
                .createXAConnection(LOGIN.secretId(), LOGIN.secretKey());
    }

    /** Returns the requests that push subscriptions have sent since the instances were unpacked. */
    List<StoredPushEndpoint.Post> posts() {
        return endpoint.posts();
    }

    /** Returns the requests to the webhooks of {@code FillLevel6.java}, each as its URI and its body. */
    List<String> alerts() {
        return endpoint.alerts();
    }

    /** Returns the ports of a node that may have to forward requests to the leader. */
    NodeEndpoints endpoints() {
        var node = running.nodes.get(running.nodes.size() - 1);
        return new NodeEndpoints(
                node.cmqEndpoints().get(0).getPort(),
                node.adminEndpoint().getPort(),
                URI.create(urls(List.of(node), "core", "tcp").get(0)).getPort(),
                this);
    }

    /** Waits until the cluster has reached the current feature level, which starts the migrations of stored data. */
    void awaitCurrentLevel() {
        await().atMost(START_MAX).ignoreExceptions().until(() -> status().level() == ReplicatedFeatureLevel.OWN);
    }

    /** Returns the URLs of all nodes' main acceptors. */
    List<String> acceptorUrls() {
        return urls(running.nodes, "core", "tcp");
    }

    /** Returns the port of one node's main acceptor, for clients that cannot try several nodes. */
    int acceptorPort() {
        return URI.create(acceptorUrls().get(0)).getPort();
    }

    /** Returns a session that uses the CMQ port and the admin port of the first node. */
    Session session() throws ReflectiveOperationException {
        var first = running.nodes.get(0);
        return new Session(
                homes.get(0).directory(),
                first.cmqEndpoints().get(0).getPort(),
                first.adminEndpoint().getPort(),
                LOGIN.secretId(),
                LOGIN.secretKey());
    }

    List<InstanceDirectory> homes() {
        return homes;
    }

    /** Returns the data directory of the first node. */
    Path data() {
        return homes.get(0).data();
    }

    /** Returns the cluster status as the first node reports it to an operator. */
    ClusterStatus status() {
        return JsonCodec.parse(command("cluster", "status", "--json"), ClusterStatus.class);
    }

    /** Runs a command on the first node, and returns everything that it printed. */
    String command(String... words) {
        return InProcessCommand.run(homes.get(0), words).output();
    }

    /** Returns the names of the nodes. */
    List<String> nodes() {
        return homes.stream()
                .map(home -> home.directory().getFileName().toString())
                .toList();
    }

    /** Returns a value that was recorded when the data was written. */
    String fact(String name) {
        return facts.getProperty(name);
    }

    long number(String name) {
        return Long.parseLong(fact(name));
    }

    @Override
    public Instant instant() {
        return Instant.now().minus(behind);
    }

    @Override
    public void close() throws IOException, JMSException {
        try (ports;
                endpoint) {
            running.close();
        }
    }

    @Override
    public String toString() {
        return archive;
    }

    private record RunningCluster(List<Node> nodes, CmqClient cmq, Connection core, Connection amqp) {
        void close() throws JMSException {
            try {
                core.close();
                amqp.close();
                cmq.close();
            } finally {
                nodes.forEach(Node::close);
            }
        }
    }
}
