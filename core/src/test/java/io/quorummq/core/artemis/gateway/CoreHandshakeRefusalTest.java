/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.FreePort;
import jakarta.jms.JMSRuntimeException;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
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

    private final ExecutorService application = Executors.newSingleThreadExecutor();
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
        application.shutdownNow();
        proxy.close();
    }

    /** Spring Boot connects like this after each failover. */
    @Test
    void newConnectionFailsAtOnce() throws Exception {
        try (var factory = new ActiveMQConnectionFactory(url())) {
            var connecting = application.submit(() -> factory.createContext());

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
            var connecting = application.submit(() -> locator.createSessionFactory());
            giveUpNextConnection();
            assertThat(connecting).succeedsWithin(PATIENCE);

            assertThat(giveUpNextConnection()).isEqualTo(PacketImpl.CHECK_FOR_FAILOVER);

            assertThat(giveUpNextConnection()).isEqualTo(PacketImpl.CHECK_FOR_FAILOVER);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "414d515003010000", // AMQP
                "415254454d4953", // Only the header
                "415254454d495300000009fc", // An incomplete packet
                "415254454d495300000000fc", // An empty packet
                "415254454d4953fffffffffc" // A negative length
            })
    void otherBytesGetNoResponse(String hex) {
        var bytes = Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex));

        assertThat(CoreHandshakeRefusal.responseTo(bytes)).isEmpty();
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
                var gateway = new Gateway(configuration, EngineSettings.DEFAULT.budget(), System::nanoTime)) {
            gateway.openRelayPort(new RelaySettings("n2", UUID.randomUUID(), "127.0.0.1", 0, null));
            gateway.route(Route.relay("127.0.0.1", frozenLeader.getLocalPort()));
            var handshake = new ByteArrayOutputStream();
            var request = copyHandshake(new DataInputStream(client.getInputStream()), new DataOutputStream(handshake));
            try (var node = new Socket(LOOPBACK, gatewayPort)) {
                handshake.writeTo(node.getOutputStream());
                try (var relayed = frozenLeader.accept()) {
                    assertThat(relayed.isConnected()).isTrue();
                    gateway.route(Route.CLOSED);
                    node.getInputStream().transferTo(client.getOutputStream());
                }
            }
            return request;
        }
    }

    private static byte copyHandshake(DataInputStream in, DataOutputStream out) throws IOException {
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
