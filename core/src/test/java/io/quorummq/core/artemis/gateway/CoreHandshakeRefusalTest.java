/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorummq.core.artemis.acceptor.GatewayConfiguration;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.FreePort;
import jakarta.jms.JMSRuntimeException;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Artemis client does not wait for its call timeout when a gateway gives up a connection that it was holding. */
final class CoreHandshakeRefusalTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    /** The client's timeouts are far longer than the test's. */
    private static final String NO_TIMEOUTS = "?callTimeout=3600000&connectionTTL=3600000";

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final int gatewayPort = FreePort.next();
    private ServerSocket proxy;
    private BrokerConfiguration configuration;

    @BeforeEach
    void start(@TempDir Path home) throws IOException {
        var file = Files.writeString(home.resolve("broker.xml"), """
                <configuration xmlns="urn:activemq">
                  <core xmlns="urn:activemq:core">
                    <acceptors><acceptor name="core">tcp://127.0.0.1:%d</acceptor></acceptors>
                  </core>
                </configuration>
                """.formatted(gatewayPort));
        configuration = BrokerConfiguration.read(file, home);
        proxy = listener();
    }

    @AfterEach
    void stop() throws IOException {
        threads.shutdownNow();
        proxy.close();
    }

    /** Spring Boot connects like this after each failover. */
    @Test
    void newConnectionFailsAtOnce() throws Exception {
        try (var factory = new ActiveMQConnectionFactory(url())) {
            var connecting = threads.submit(() -> factory.createContext());

            assertThat(giveUpNextConnection()).isEqualTo(PacketImpl.SUBSCRIBE_TOPOLOGY_V2);

            assertThat(connecting)
                    .failsWithin(PATIENCE)
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(JMSRuntimeException.class);
        }
    }

    @Test
    void reconnectingClientTriesAgainAtOnce() throws Exception {
        try (var locator = ActiveMQClient.createServerLocator(url() + "&reconnectAttempts=-1&retryInterval=10")) {
            var connecting = threads.submit(() -> locator.createSessionFactory().createSession());
            assertThat(giveUpNextConnection()).isEqualTo(PacketImpl.SUBSCRIBE_TOPOLOGY_V2);

            assertThat(giveUpNextConnection()).isEqualTo(PacketImpl.CONNECT);

            try (var next = proxy.accept()) {
                assertThat(copyHandshake(next, OutputStream.nullOutputStream())).isEqualTo(PacketImpl.CONNECT);
            }
            assertThat(connecting).isNotDone();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "00000000", // An empty packet
                "ffffffff", // A negative length
                "7fffff00", // A packet that is too long
                "0000000171" + "0000000171" // A second request for the topology
            })
    void invalidHandshakeIsClosed(String hex) {
        var last = new ChannelInboundHandlerAdapter();
        var channel = new EmbeddedChannel(last);
        var bytes = Unpooled.wrappedBuffer(
                "ARTEMIS".getBytes(US_ASCII), HexFormat.of().parseHex(hex));

        assertThat(CoreHandshakeRefusal.replace(channel.pipeline().context(last), bytes))
                .isTrue();

        assertThat(channel.isOpen()).isFalse();
        channel.finishAndReleaseAll();
    }

    private String url() {
        return "tcp://127.0.0.1:" + proxy.getLocalPort() + NO_TIMEOUTS;
    }

    /**
     * Passes the client's next connection to a node whose leader is frozen and which then loses its majority. Returns
     * the type of the client's request. The handshake is passed on in one piece, so the gateway has all of it when it
     * connects to the leader.
     */
    private byte giveUpNextConnection() throws IOException {
        try (var client = proxy.accept();
                var frozenLeader = listener();
                var gateway = new Gateway(
                        GatewayConfiguration.of(configuration, EngineSettings.DEFAULT.budget()), System::nanoTime)) {
            gateway.openRelayPort(new RelaySettings("n2", UUID.randomUUID(), "127.0.0.1", 0, null));
            gateway.route(Route.relay("127.0.0.1", frozenLeader.getLocalPort()));
            var handshake = new ByteArrayOutputStream();
            var request = copyHandshake(client, handshake);
            try (var node = new Socket(LOOPBACK, gatewayPort)) {
                handshake.writeTo(node.getOutputStream());
                try (var relayed = frozenLeader.accept()) {
                    assertThat(relayed.isConnected()).isTrue();
                    gateway.route(Route.CLOSED);
                    var unused = threads.submit(() -> client.getInputStream().transferTo(node.getOutputStream()));
                    node.getInputStream().transferTo(client.getOutputStream());
                } catch (SocketException e) {
                    // The close becomes a reset if a further ping of the client is still unread.
                    assertThat(e).hasMessageContaining("reset");
                }
            }
            return request;
        }
    }

    private static byte copyHandshake(Socket client, OutputStream target) throws IOException {
        var in = new DataInputStream(client.getInputStream());
        var out = new DataOutputStream(target);
        out.write(in.readNBytes("ARTEMIS".length()));
        while (true) {
            var packet = in.readNBytes(in.readInt());
            out.writeInt(packet.length);
            out.write(packet);
            if (packet[0] != PacketImpl.PING) {
                return packet[0];
            }
        }
    }

    private static ServerSocket listener() throws IOException {
        var listener = new ServerSocket(0, 0, LOOPBACK);
        listener.setSoTimeout((int) PATIENCE.toMillis());
        return listener;
    }
}
