/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import static io.quorummq.core.artemis.engine.GatewayCluster.HOST;
import static io.quorummq.core.artemis.engine.GatewayCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.FreePort;
import io.quorummq.core.artemis.engine.GatewayClient;
import io.quorummq.core.artemis.engine.GatewayCluster;
import io.quorummq.core.artemis.engine.RelayWire;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.testing.OtherUserProxy;
import jakarta.jms.DeliveryMode;
import java.io.DataInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the relay port of a cluster without node certificates. */
final class RelayPortTest {
    private GatewayCluster cluster;
    private int port;

    @BeforeEach
    void start(@TempDir Path home) throws Exception {
        cluster = new GatewayCluster(home);
        port = cluster.leader().relayPort().orElseThrow();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static String header(int length, String body) {
        return new String(ByteBuffer.allocate(4).putInt(length).array(), StandardCharsets.ISO_8859_1) + body;
    }

    private static String body(String shard) {
        return text("n2") + text(shard) + text("all") + "\1" + text("192.0.2.7:1") + text("192.0.2.1:2") + text("")
                + "\0";
    }

    private static String text(String value) {
        return "\0" + (char) value.length() + value;
    }

    private String responseTo(UUID clusterId, String header) throws Exception {
        try (var client = new GatewayClient(port)) {
            return client.write(RelayWire.greet(client.socket(), clusterId) + header)
                    .read();
        }
    }

    @Test
    void headerMustComeFromAMemberAndBeWellFormed() throws Exception {
        var id = cluster.id();
        var body = body("");
        cluster.leader().route(Route.CLOSED);

        assertThat(responseTo(id, header(body.length(), body)))
                .as("valid, but not the leader")
                .isEqualTo("L");
        assertThat(responseTo(id, header(body.length() + 3, body + "new")))
                .as("appended field")
                .isEqualTo("L");
        assertThat(responseTo(UUID.randomUUID(), header(body.length(), body)))
                .as("forged")
                .isEqualTo("M");
        assertThat(List.of(
                        header(65_537, ""),
                        header(-1, ""),
                        header(5, body),
                        header(body("s2").length(), body("s2"))))
                .allSatisfy(header -> assertThat(responseTo(id, header)).isEqualTo("V"));
        for (var greeting : List.of("QMQR\2" + RelayWire.NONCE, GatewayClient.CONNECT)) {
            try (var client = new GatewayClient(port)) {
                assertThat(client.write(greeting).read()).isEqualTo("V");
            }
        }
    }

    @Test
    void outputIsChunked() throws Exception {
        cluster.serve();
        var body = body("") + "\1";
        try (var follower = new GatewayClient(port)) {
            var in = new DataInputStream(follower.socket().getInputStream());
            follower.write(RelayWire.greet(follower.socket(), cluster.id()) + header(body.length(), body));

            assertThat((char) in.read()).isEqualTo('K');

            follower.write(GatewayClient.CONNECT);
            assertThat(in.readInt()).isBetween("CONNECTED".length(), 1000);
            follower.requireConnected();
        }
    }

    @Test
    void leaderLeavesTheBatchingOfAStreamingClientToItsRelay() throws Exception {
        cluster.serve();
        var login = TestEngine.CREDENTIAL;
        var uri = "amqp://" + HOST + ":" + cluster.follower().port("all").orElseThrow();
        try (var context = new JmsConnectionFactory(login.secretId(), login.secretKey(), uri).createContext()) {
            var queue = context.createQueue("stream");
            var consumer = context.createConsumer(queue);
            var connection = cluster.engine().server().getRemotingService().getConnections().stream()
                    .findAny()
                    .orElseThrow();
            var channel = ((NettyConnection) connection.getTransportConnection()).getChannel();
            var pacing = RelayPacing.of(channel).orElseThrow();
            Callable<Boolean> isStreaming =
                    () -> channel.eventLoop().submit(pacing::isStreaming).get();
            assertThat(isStreaming.call()).isFalse();

            until(() -> {
                var producer = context.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT);
                IntStream.range(0, 200).forEach(i -> producer.send(queue, "text"));
                IntStream.range(0, 200)
                        .forEach(i -> assertThat(consumer.receive(GatewayCluster.PATIENCE.toMillis()))
                                .isNotNull());
                return isStreaming.call();
            });
            assertThat(channel.config().isAutoRead()).isTrue();

            context.createConsumer(queue);

            assertThat(isStreaming.call()).as("after a request that waits").isFalse();
        }
    }

    @Test
    void proofCannotBeReplayed() throws Exception {
        try (var member = new GatewayClient(port);
                var other = new GatewayClient(port)) {
            var proof = RelayWire.greet(member.socket(), cluster.id());
            RelayWire.greet(other.socket(), cluster.id());

            assertThat(other.write(proof).read()).isEqualTo("M");
        }
    }

    @Test
    void silentSocketsAreLimitedInNumberAndTimeAndDoNotLockOutMembers() throws Exception {
        var gateway = cluster.gateway(new MemoryBudget(1_000_000), "");
        gateway.openRelayPort(new RelaySettings("n3", cluster.id(), HOST, 0, null));
        var small = gateway.relayPort().orElseThrow();
        var silent = new ArrayList<GatewayClient>();
        for (var i = 0; i < 5; i++) {
            silent.add(new GatewayClient(small));
        }
        until(() -> gateway.droppedConnections() == 3);
        assertThat(TestEngine.now(cluster.follower().probe(HOST, small))).isEmpty();

        cluster.advance(Duration.ofSeconds(10));

        for (var client : silent) {
            client.requireClosed();
            client.close();
        }
    }

    @Test
    void otherLocalUserThatKnowsTheClusterIdCannotForgeAClient() throws Exception {
        var body = body("");
        cluster.leader().route(Route.CLOSED);
        try (var proxy = new OtherUserProxy(port);
                var client = new GatewayClient(proxy.port())) {
            var proof = RelayWire.greet(client.socket(), cluster.id(), port);

            client.write(proof + header(body.length(), body)).requireClosed();
        }
    }

    @Test
    void nothingIsRelayedToAnotherLocalUser() throws Exception {
        try (var proxy = new OtherUserProxy(port)) {
            assertThat(TestEngine.now(cluster.follower().probe(HOST, proxy.port()))
                            .orElseThrow())
                    .contains("user " + OtherUserProxy.STRANGER);
        }
    }

    @Test
    void relayPortWithoutTlsStaysOnLoopback() throws Exception {
        var gateway = cluster.gateway(new MemoryBudget(1L << 30), "");

        gateway.openRelayPort(new RelaySettings("n3", cluster.id(), "0.0.0.0", port, null));

        assertThat(gateway.relayPort()).isEmpty();
        assertThat(gateway.relayProblem().orElseThrow()).contains("requires node certificates");
        assertThat(TestEngine.now(gateway.probe("0.0.0.0", port)).orElseThrow()).contains("requires node certificates");
    }

    @Test
    void probeReportsAClosedPort() {
        assertThat(TestEngine.now(cluster.follower().probe(HOST, FreePort.next()))
                        .orElseThrow())
                .containsIgnoringCase("connection refused");
    }
}
