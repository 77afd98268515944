/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.node.Node;
import io.quorummq.queues.TestNode;
import io.quorummq.system.ReservedPorts;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests clients that know only a follower, on three nodes in this process that use TLS between them. */
@Tag("slow")
@Isolated("other tests could stall the leader and cause an election")
@LongGroup.Failover
final class EveryNodeAcceptsClientsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Credential LOGIN = new Credential("AKIDanyNode", "secretKeyOfAnyNode");
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final SecureRandom random = new SecureRandom();
    private final List<Node> nodes = new ArrayList<>();
    private final List<ServerSocket> squatters = new ArrayList<>();
    private List<InstanceDirectory> homes;
    private int offset;

    @AfterEach
    void stop() throws IOException {
        nodes.parallelStream().forEach(Node::close);
        freeRelayPorts();
    }

    @Test
    void followersServeClientsWheneverTheyCanReachALeader(@TempDir Path directory) throws Exception {
        startWithRelayPortsInUse(directory);
        var leader = leader();
        var follower = nodes.get((nodes.indexOf(leader) + 1) % nodes.size());

        refusesClientsUntilTheRelayPortIsOpen(follower);
        leaderSeesTheAddressOfTheClient(follower);
        staysReadyAndRefusesNobodyWhileTheLeaderStops(follower, leader);
        refusesClientsWithoutAMajority(follower);
    }

    /** The admin server opens its port after the acceptors' ports were found to be free. */
    @Test
    void nodeDoesNotServeAsLeaderWithoutAllOfItsAcceptors(@TempDir Path directory) {
        var adminPort = Pattern.compile("quorummq.admin.port:(\\d+)");
        UnaryOperator<String> amqpOnAdminPort = xml -> xml.replaceAll(
                "quorummq.amqp.port:\\d+",
                "quorummq.amqp.port:"
                        + adminPort
                                .matcher(xml)
                                .results()
                                .findFirst()
                                .orElseThrow()
                                .group(1));

        assertThatThrownBy(() -> new TestNode(directory, amqpOnAdminPort).close())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("acceptor 'amqp': cannot listen on 127.0.0.1");
    }

    private void startWithRelayPortsInUse(Path directory) throws IOException {
        offset = ReservedPorts.offset(3);
        var installation =
                new InstallationDirectory(Path.of("..").toAbsolutePath().normalize());
        var login = Map.of("QUORUMMQ_SECRET_ID", LOGIN.secretId(), "QUORUMMQ_SECRET_KEY", LOGIN.secretKey());
        homes = new ClusterInitializer(
                        installation, new InitialCredentialProvider(login, random), InstantSource.system())
                .create(directory, ClusterPlan.onThisMachine(3, PortSettings.withOffset(offset), true));
        for (var home : homes) {
            var brokerXml = new BrokerXmlEditor(home.directory());
            brokerXml.replace("ReplicationPlugin\">", "$0<property key='rehearsals' value='0'/>");
            brokerXml.replace("timeout.millis:500", "timeout.millis:1250");
            var node = new Node(home, InstantSource.system(), random);
            nodes.add(node);
            squatters.add(new ServerSocket(port(node, Port.RELAY), 1, LOOPBACK));
        }
        CompletableFuture.allOf(
                        nodes.stream().map(node -> inBackground(node::start)).toArray(CompletableFuture[]::new))
                .join();
        await().atMost(PATIENCE).until(() -> nodes.stream().allMatch(Node::isReady));
    }

    private void refusesClientsUntilTheRelayPortIsOpen(Node follower) throws Exception {
        assertThatThrownBy(() -> new Socket(LOOPBACK, port(follower, Port.AMQP)))
                .isInstanceOf(ConnectException.class);
        assertThat(command(follower, "cluster", "status"))
                .containsPattern("warning: n.: refuses .* the leader n. has not opened the relay port: .*in use")
                .containsPattern("warning: n.: other nodes cannot relay client connections to this node");
        assertThat(metrics(follower)).contains("quorummq_gateway_relay_blocked 1");

        try (var squatter = new ServerSocket(port(follower, Port.AMQP), 1, LOOPBACK)) {
            freeRelayPorts();

            await("the gateway to find its port " + squatter.getLocalPort() + " taken")
                    .atMost(PATIENCE)
                    .until(() -> !follower.isReady());
        }
        await().atMost(PATIENCE).until(follower::isReady);
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(command(follower, "cluster", "status")).doesNotContain("relay"));
    }

    private void leaderSeesTheAddressOfTheClient(Node follower) throws Exception {
        // The port is reserved for this test, and no node uses it.
        var clientPort = Port.AMQP.defaultNumber() + ReservedPorts.offset(1);
        var url = "tcp://127.0.0.1:" + port(follower, Port.CORE) + "?localAddress=127.0.0.1&localPort=" + clientPort;
        try (var factory = new ActiveMQConnectionFactory(url);
                var context = factory.createContext(LOGIN.secretId(), LOGIN.secretKey())) {
            context.createProducer().send(context.createQueue("orders"), "order");

            assertThat(command(follower, "connections")).contains("127.0.0.1:" + clientPort);
            assertThat(metrics(follower)).contains("quorummq_gateway_connections{state=\"relayed_out\"} 1");
        }
    }

    private void staysReadyAndRefusesNobodyWhileTheLeaderStops(Node follower, Node leader) throws Exception {
        try (var before = amqp(follower)) {
            var failure = new CompletableFuture<JMSException>();
            before.setExceptionListener(failure::complete);

            var stopped = stopInBackground(leader);

            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(() -> {
                assertThat(follower.isReady()).isTrue();
                new Socket(LOOPBACK, port(follower, Port.AMQP)).close();
                return stopped.isDone();
            });
            assertThat(failure).succeedsWithin(PATIENCE);
        }
        try (var after = amqp(follower)) {
            var session = after.createSession();
            var message = session.createConsumer(session.createQueue("orders")).receive(PATIENCE.toMillis());
            assertThat(message.getBody(String.class)).isEqualTo("order");
        }
    }

    private void refusesClientsWithoutAMajority(Node survivor) throws Exception {
        List.copyOf(nodes).stream()
                .filter(node -> node != survivor)
                .forEach(node -> stopInBackground(node).join());

        await().atMost(PATIENCE).until(() -> !survivor.isReady());

        assertThatThrownBy(() -> amqp(survivor)).hasRootCauseInstanceOf(ConnectException.class);
    }

    private Node leader() {
        var row = Pattern.compile("n(\\d) .* leader .* ok\n");
        var status =
                await().atMost(PATIENCE).until(() -> command(nodes.get(0), "cluster", "status"), row.asPredicate());
        return nodes.get(Integer.parseInt(
                        row.matcher(status).results().findFirst().orElseThrow().group(1))
                - 1);
    }

    private CompletableFuture<Void> stopInBackground(Node node) {
        nodes.remove(node);
        return inBackground(node::close);
    }

    private static CompletableFuture<Void> inBackground(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }

    private void freeRelayPorts() throws IOException {
        for (var squatter : squatters) {
            squatter.close();
        }
    }

    private Connection amqp(Node node) throws JMSException {
        var connection = new JmsConnectionFactory(
                        "amqp://127.0.0.1:" + port(node, Port.AMQP) + "?jms.connectTimeout=60000")
                .createConnection(LOGIN.secretId(), LOGIN.secretKey());
        connection.start();
        return connection;
    }

    private int port(Node node, Port port) {
        return port.defaultNumber() + offset + indexOf(node);
    }

    private int indexOf(Node node) {
        return node.acceptors().get(0).port() - Port.CORE.defaultNumber() - offset;
    }

    private static String metrics(Node node) throws IOException {
        try (var page = node.adminEndpoint().resolve("/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String command(Node node, String... words) {
        return InProcessCommand.run(homes.get(indexOf(node)), words).output();
    }
}
