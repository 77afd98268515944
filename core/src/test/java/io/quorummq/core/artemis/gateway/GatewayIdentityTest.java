/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import static io.quorummq.core.artemis.engine.GatewayClient.CONNECT;
import static io.quorummq.core.artemis.engine.GatewayCluster.HOST;
import static io.quorummq.core.artemis.engine.GatewayCluster.acceptor;
import static io.quorummq.core.artemis.engine.GatewayCluster.eventually;
import static io.quorummq.core.artemis.engine.GatewayCluster.until;
import static io.quorummq.core.artemis.engine.TestAuthority.PASSWORD;
import static io.quorummq.core.artemis.engine.TestEngine.CREDENTIAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.handler.ssl.SslHandler;
import io.quorummq.core.artemis.engine.GatewayClient;
import io.quorummq.core.artemis.engine.GatewayCluster;
import io.quorummq.core.artemis.engine.TestAuthority;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.memory.MemoryBudget;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyServerConnection;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.protocol.amqp.sasl.ExternalServerSASLFactory;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.CertificateUtil;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the engine sees the same client whichever node it connects to, and that nobody can claim to be another
 * client. The nodes use mutual TLS.
 */
@Isolated("examines the log")
final class GatewayIdentityTest {
    private static final String PROXY_V1 = "PROXY TCP4 192.0.2.7 192.0.2.1 4711 61616\r\n";
    private static final String V2_SIGNATURE = "0d0a0d0a000d0a515549540a";
    private static final String PROXY_V2 = binary(V2_SIGNATURE + "2111000c" + "c0000207c0000201" + "1267f0b0");
    private static final String PROXY_LOCAL = binary(V2_SIGNATURE + "20000000");
    private static final List<String> WARNINGS = new CopyOnWriteArrayList<>();
    private static final List<String> RELAY_PORT_WARNINGS = new CopyOnWriteArrayList<>();
    private static final List<Logger> LOGGERS = Stream.of(
                    Gateway.class.getName(),
                    "io.quorummq.core.artemis.connection.handshake.DisabledProtocols",
                    "org.apache.activemq.artemis.core.server")
            .map(name -> (Logger) LogManager.getLogger(name))
            .toList();
    private static final AbstractAppender APPENDER =
            new AbstractAppender("gateway", null, null, true, Property.EMPTY_ARRAY) {
                @Override
                public void append(LogEvent event) {
                    var line = event.getMessage().getFormattedMessage();
                    // Artemis and the relay port may still report the end of an earlier test's connection.
                    if (line.contains("to the relay port")) {
                        RELAY_PORT_WARNINGS.add(line);
                    } else if (!line.startsWith("AMQ") || line.contains("protocol handshake")) {
                        WARNINGS.add(line);
                    }
                }
            };

    private static TestAuthority nodes;
    private static TestAuthority clients;
    private static Path aliceStore;
    private static SSLContext alice;
    private static GatewayCluster cluster;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        nodes = new TestAuthority("nodes");
        clients = new TestAuthority("clients");
        var aliceKeys = clients.issue("alice");
        alice = clients.context(aliceKeys);
        aliceStore = TestAuthority.write(aliceKeys, home.resolve("alice.jks"));
        var store = TestAuthority.write(clients.issue("broker"), home.resolve("broker.jks"));
        var tls = "sslEnabled=true;keyStorePath=%s;keyStorePassword=%s;trustStorePath=%s;trustStorePassword=%s;"
                .formatted(store, PASSWORD, store, PASSWORD);
        var proxy = "proxyProtocolEnabled=true;";
        var trusted = proxy + "proxyProtocolTrustedSources=::1,10.0.0.0/8,127.0.0.0/31;";
        cluster = new GatewayCluster(
                        home,
                        nodes,
                        acceptor("optional", tls + "wantClientAuth=true")
                                + acceptor("mutual", tls + "needClientAuth=true")
                                + acceptor("proxy", trusted + "protocols=STOMP")
                                + acceptor("proxy-tls", trusted + tls + "needClientAuth=true")
                                + acceptor("any-proxy", proxy + "proxyProtocolTrustedSources=0.0.0.0/0;protocols=STOMP")
                                + acceptor("other-proxy", proxy + "proxyProtocolTrustedSources=127.0.0.2/31"))
                .serve();
        APPENDER.start();
        for (var logger : LOGGERS) {
            logger.addAppender(APPENDER);
        }
        LOGGERS.forEach(logger -> logger.setLevel(Level.WARN));
    }

    @AfterAll
    static void stop() {
        LOGGERS.forEach(logger -> logger.removeAppender(APPENDER));
        LOGGERS.forEach(logger -> logger.setLevel(LogManager.getRootLogger().getLevel()));
        cluster.close();
    }

    @BeforeEach
    void forgetEarlierTests() {
        awaitNoConnections();
        cluster.advance(Duration.ofMinutes(1));
        WARNINGS.clear();
        RELAY_PORT_WARNINGS.clear();
    }

    private static void awaitNoConnections() {
        var none = new ConnectionCounts(0, 0, 0, 0);
        until(() -> connections().isEmpty()
                && cluster.leader().connections().equals(none)
                && cluster.follower().connections().equals(none));
    }

    private static String binary(String hex) {
        return new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1);
    }

    private static Set<RemotingConnection> connections() {
        return cluster.engine().server().getRemotingService().getConnections();
    }

    private static RemotingConnection connection() {
        assertThat(connections()).hasSize(1);
        return connections().iterator().next();
    }

    private static NettyServerConnection transport() {
        return (NettyServerConnection) connection().getTransportConnection();
    }

    /** Checks the lookups that Artemis' login modules and SASL EXTERNAL use. */
    private static void requireAlice() {
        assertThat(CertificateUtil.getCertsFromConnection(connection()))
                .extracting(certificate -> certificate.getSubjectX500Principal().getName())
                .containsExactly("CN=alice", "CN=clients");
        assertThat(CertificateUtil.getPeerPrincipalFromConnection(connection())).hasToString("CN=alice");
    }

    private static void requireNoCertificate() {
        assertThat(CertificateUtil.getCertsFromConnection(connection())).isNull();
        assertThat(new ExternalServerSASLFactory().create(null, null, transport(), connection()))
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void plaintextClientHasItsOwnAddressAndNoTlsSession(boolean isRelayed) throws Exception {
        try (var client = new GatewayClient(cluster.node(isRelayed), "all").login()) {
            assertThat(connection().getRemoteAddress()).isEqualTo(client.address());
            assertThat(transport().getChannel().pipeline().get(SslHandler.class))
                    .isNull();
            requireNoCertificate();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void engineSeesTheCertificateChainAndServerName(boolean isRelayed) throws Exception {
        try (var client = new GatewayClient(cluster.node(isRelayed), "mutual")
                .startTls(alice)
                .login()) {
            requireAlice();
            var session = transport()
                    .getChannel()
                    .pipeline()
                    .get(SslHandler.class)
                    .engine()
                    .getSession();
            assertThat(session.getPeerPrincipal()).hasToString("CN=alice");
            assertThat(session.getCipherSuite())
                    .isEqualTo(((SSLSocket) client.socket()).getSession().getCipherSuite());
            assertThat(transport().getSNIHostName()).isEqualTo("broker.example");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void optionalCertificateIsRequested(boolean isRelayed) throws Exception {
        try (var client = new GatewayClient(cluster.node(isRelayed), "optional")) {
            client.startTls(alice).login();

            requireAlice();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tlsClientWithoutCertificateDoesNotGetThatOfTheNode(boolean isRelayed) throws Exception {
        try (var client = new GatewayClient(cluster.node(isRelayed), "optional")) {
            client.startTls(clients.context(clients.trustStore())).login();

            requireNoCertificate();
            var session = transport()
                    .getChannel()
                    .pipeline()
                    .get(SslHandler.class)
                    .engine()
                    .getSession();
            assertThat(catchThrowable(session::getPeerCertificates)).isInstanceOf(SSLPeerUnverifiedException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void missingOrForeignClientCertificateIsRejected(boolean isRelayed) throws Exception {
        var impostor = new TestAuthority("clients").issue("alice");
        for (var identity : List.of(clients.trustStore(), impostor)) {
            try (var client = new GatewayClient(cluster.node(isRelayed), "mutual")) {
                var unused = catchThrowable(
                        () -> client.startTls(clients.context(identity)).write(CONNECT));
                client.requireClosed();
            }
        }
        eventually(() -> assertThat(WARNINGS).singleElement().asString().contains("TLS handshake", "'mutual'"));
    }

    @Test
    void heldTlsClientKeepsItsSession() throws Exception {
        cluster.leader().route(Route.HOLD);
        try (var client =
                new GatewayClient(cluster.leader(), "mutual").startTls(alice).write(CONNECT)) {
            cluster.leader().route(Route.LOCAL);

            client.requireConnected();
            requireAlice();
        } finally {
            cluster.leader().route(Route.LOCAL);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jmsClientsExchangeMessagesOverTlsAndWebSocket(boolean isRelayed) throws Exception {
        var endpoint = HOST + ":" + cluster.node(isRelayed).port("mutual").orElseThrow();
        var stores =
                "?%1$skeyStore%2$s=%3$s&%1$skeyStorePassword=%4$s&%1$strustStore%2$s=%3$s&%1$strustStorePassword=%4$s";
        var qpidOptions = stores.formatted("transport.", "Location", aliceStore, PASSWORD);
        var text = "large ".repeat(8_000);
        for (var factory : List.<ConnectionFactory>of(
                new ActiveMQConnectionFactory(
                        "tcp://" + endpoint + stores.formatted("", "Path", aliceStore, PASSWORD) + "&sslEnabled=true"),
                new JmsConnectionFactory("amqps://" + endpoint + qpidOptions),
                new JmsConnectionFactory("amqpwss://" + endpoint + qpidOptions))) {
            try (var connection = factory.createConnection(CREDENTIAL.secretId(), CREDENTIAL.secretKey())) {
                connection.start();
                var session = connection.createSession();
                var queue = session.createQueue("orders");
                session.createProducer(queue).send(session.createTextMessage(text));

                var received = (TextMessage) session.createConsumer(queue).receive(30_000);

                assertThat(received.getText().equals(text)).isTrue();
                requireAlice();
            }
            awaitNoConnections();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stompClientLogsInOverWebSocket(boolean isRelayed) {
        var url = "ws://" + HOST + ":" + cluster.node(isRelayed).port("all").orElseThrow();
        var response = new CompletableFuture<String>();
        var socket = TestEngine.now(HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .subprotocols("v12.stomp")
                .buildAsync(URI.create(url), new WebSocket.Listener() {
                    @Override
                    public CompletionStage<?> onBinary(WebSocket from, ByteBuffer data, boolean isLast) {
                        response.complete(StandardCharsets.UTF_8.decode(data).toString());
                        return null;
                    }
                }));
        try {
            TestEngine.now(socket.sendText(CONNECT, true));

            assertThat(TestEngine.now(response)).startsWith("CONNECTED");
        } finally {
            socket.abort();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void proxyHeaderOfATrustedSourceGivesTheAddress(boolean isRelayed) throws Exception {
        for (var header : List.of(PROXY_V1, PROXY_V2)) {
            for (var acceptor : List.of("proxy", "any-proxy")) {
                try (var client = new GatewayClient(cluster.node(isRelayed), acceptor)) {
                    client.write(header + CONNECT).requireConnected();

                    assertThat(connection().getRemoteAddress()).isEqualTo("192.0.2.7:4711");
                    assertThat(transport().getProxyAddress()).isEqualTo("192.0.2.1:61616");
                    assertThat(transport().getProxyProtocolVersion()).isEqualTo(header.equals(PROXY_V1) ? "V1" : "V2");
                }
                awaitNoConnections();
            }
        }
        try (var client = new GatewayClient(cluster.node(isRelayed), "proxy-tls")) {
            client.write(PROXY_V2).startTls(alice).login();

            assertThat(connection().getRemoteAddress()).isEqualTo("192.0.2.7:4711");
            requireAlice();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherSourcesKeepTheirOwnAddress(boolean isRelayed) throws Exception {
        var gateway = cluster.node(isRelayed);
        var firstBytes = List.of(
                Map.entry("other-proxy", ""), Map.entry("proxy", PROXY_LOCAL), Map.entry("proxy", "PROXY UNKNOWN\r\n"));
        for (var first : firstBytes) {
            try (var client = new GatewayClient(gateway, first.getKey())
                    .write(first.getValue())
                    .login()) {
                assertThat(connection().getRemoteAddress()).isEqualTo(client.address());
            }
            awaitNoConnections();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void forgedMissingOrInvalidProxyHeaderIsRejectedAndLoggedOnce(boolean isRelayed) throws Exception {
        var gateway = cluster.node(isRelayed);
        for (var i = 0; i < 3; i++) {
            requireRejected(new GatewayClient(gateway, "other-proxy").write(PROXY_V1 + CONNECT));
            requireRejected(new GatewayClient(gateway, "proxy").write(CONNECT));
            requireRejected(new GatewayClient(gateway, "proxy").write("PROXY TCP4 nonsense\r\n" + CONNECT));
        }

        eventually(() -> assertThat(WARNINGS)
                .satisfiesExactlyInAnyOrder(
                        line -> assertThat(line).contains("not listed in proxyProtocolTrustedSources"),
                        line -> assertThat(line).contains("sent no PROXY header"),
                        line -> assertThat(line).contains("PROXY header is invalid")));
        requireRejected(new GatewayClient(gateway, "all").write(PROXY_V1 + CONNECT));
    }

    private static void requireRejected(GatewayClient client) throws IOException {
        try (client) {
            client.requireClosed();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void healthChecksAreNotLoggedAndWarningsNameTheRealClient(boolean isRelayed) throws Exception {
        var gateway = cluster.node(isRelayed);
        var checks = Map.of("all", "", "mutual", "", "any-proxy", "", "proxy", PROXY_LOCAL, "proxy-tls", PROXY_V1);
        for (var check : checks.entrySet()) {
            for (var resets : List.of(true, false)) {
                try (var client = new GatewayClient(gateway, check.getKey()).write(check.getValue())) {
                    until(() ->
                            gateway.connections().held() + gateway.connections().local() == 1);
                    client.socket().setSoLinger(resets, 0);
                }
                awaitNoConnections();
            }
        }
        var acceptor = isRelayed ? "proxy" : "any-proxy";

        requireRejected(new GatewayClient(gateway, acceptor).write(PROXY_V1 + "\20\15\0\4MQTT\4\2\0\0\0\1c"));

        assertThat(WARNINGS).singleElement().asString().contains("from 192.0.2.7:4711", "uses MQTT");
    }

    @Test
    void onlyMembersCanUseTheRelayPort() throws Exception {
        var port = cluster.leader().relayPort().orElseThrow();
        var member = nodes.context(nodes.issue("n3"));
        var foreign = nodes.context(new TestAuthority("nodes").issue("n3"));
        assertThat(TestEngine.now(cluster.follower().probe(HOST, port))).isEmpty();
        assertThat(TestEngine.now(
                        cluster.member("n3", UUID.randomUUID(), member).probe(HOST, port)))
                .contains("it belongs to another cluster");

        for (var tls : Arrays.asList(foreign, nodes.context(nodes.trustStore()), null)) {
            var stranger = cluster.member("n3", cluster.id(), tls);
            assertThat(TestEngine.now(stranger.probe(HOST, port))).isPresent();
        }

        requireRejected(new GatewayClient(port).write(CONNECT));
        eventually(() -> assertThat(RELAY_PORT_WARNINGS).anyMatch(line -> line.contains("the TLS handshake failed")));
    }

    @Test
    void nodeDoesNotRelayToAnEndpointWithTheWrongCertificate() throws Exception {
        var impostors = List.of(new TestAuthority("nodes").issue("n3"), nodes.issue("n3", "192.0.2.3"));
        for (var identity : impostors) {
            var port = cluster.member("n3", cluster.id(), nodes.context(identity))
                    .relayPort()
                    .orElseThrow();

            assertThat(TestEngine.now(cluster.follower().probe(HOST, port)).orElseThrow())
                    .startsWith("the TLS handshake failed");
        }
    }

    @Test
    void acceptorThatTheLeaderLacksIsNamedInTheLog() throws Exception {
        var tls = nodes.context(nodes.issue("n3"));
        var gateway = cluster.gateway(new MemoryBudget(1L << 30), acceptor("extra", "protocols=STOMP"));
        gateway.openRelayPort(new RelaySettings("n3", cluster.id(), HOST, 0, () -> tls));
        gateway.route(cluster.toLeader());

        requireRejected(new GatewayClient(gateway, "extra").write(CONNECT));

        assertThat(WARNINGS).hasSize(2).allMatch(line -> line.contains("'extra'") && line.contains("same acceptors"));
    }
}
