/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import static io.quorummq.core.artemis.engine.GatewayClient.CONNECT;
import static io.quorummq.core.artemis.engine.GatewayCluster.HOST;
import static io.quorummq.core.artemis.engine.GatewayCluster.acceptor;
import static io.quorummq.core.artemis.engine.GatewayCluster.eventually;
import static io.quorummq.core.artemis.engine.GatewayCluster.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.FreePort;
import io.quorummq.core.artemis.engine.GatewayClient;
import io.quorummq.core.artemis.engine.GatewayCluster;
import io.quorummq.core.artemis.engine.TestAuthority;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.memory.MemoryBudget;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that connections follow the route of their gateway and the life cycle of the engine. */
final class GatewayRoutingTest {
    private static final ConnectionCounts NONE = new ConnectionCounts(0, 0, 0, 0);

    @TempDir
    Path home;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clientsOfBothNodesAreHeldUntilTheEngineOpens(boolean usesEpoll) throws Exception {
        try (var cluster = new GatewayCluster(home, acceptor("other", "useEpoll=" + usesEpoll));
                var direct = new GatewayClient(cluster.leader(), "all").write(CONNECT);
                var relayed = new GatewayClient(cluster.follower(), "all").write(CONNECT)) {
            try (var impatient = new GatewayClient(cluster.follower(), "all").write(CONNECT)) {
                cluster.follower().route(cluster.toLeader());
                until(() -> cluster.leader().connections().held() == 3);
                cluster.advance(Duration.ofSeconds(5));
                impatient.socket().close();
            }
            until(() -> cluster.leader().connections().held() == 2);

            cluster.serve();

            direct.requireConnected();
            relayed.requireConnected();
            assertThat(channelsOf(cluster))
                    .hasSize(2)
                    .allMatch(one -> one instanceof EpollSocketChannel == (usesEpoll && Epoll.isAvailable()));
            assertThat(cluster.leader().connections()).isEqualTo(new ConnectionCounts(1, 1, 0, 0));
            assertThat(cluster.follower().connections()).isEqualTo(new ConnectionCounts(0, 0, 1, 0));
        }
    }

    @Test
    void stoppingEngineClosesItsConnectionsAndTheNextEngineGetsTheNewOnes() throws Exception {
        try (var cluster = new GatewayCluster(home).serve();
                var direct = new GatewayClient(cluster.leader(), "all").login();
                var silent = new GatewayClient(cluster.leader(), "all");
                var relayed = new GatewayClient(cluster.follower(), "all").login()) {
            until(() -> cluster.leader().connections().local() == 2);
            var early = new ArrayList<GatewayClient>();

            cluster.engine().restart(() -> {
                try {
                    for (var client : List.of(direct, silent, relayed)) {
                        client.requireClosed();
                    }
                    early.add(new GatewayClient(cluster.leader(), "all").write(CONNECT));
                    early.add(new GatewayClient(cluster.follower(), "all").write(CONNECT));
                    until(() -> cluster.leader().connections().equals(new ConnectionCounts(0, 0, 0, 2)));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });

            for (var client : early) {
                client.requireConnected();
                client.close();
            }
            eventually(() -> assertThat(List.of(
                            cluster.leader().connections(), cluster.follower().connections()))
                    .containsOnly(NONE));
        }
    }

    @Test
    void clientIsHeldWhileTheLeaderIsDeadFrozenOrReplaced() throws Exception {
        try (var cluster = new GatewayCluster(home).serve();
                var frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var follower = cluster.follower();
            var formerLeader = cluster.member("n3", cluster.id(), null);
            follower.route(Route.relay(HOST, FreePort.next()));
            try (var client = new GatewayClient(follower, "all").write(CONNECT)) {
                until(() -> follower.connections().held() == 1);
                follower.route(Route.relay(HOST, formerLeader.relayPort().orElseThrow()));
                until(() -> formerLeader.connections().held() == 1);
                formerLeader.route(cluster.toLeader());
                until(() -> formerLeader.connections().equals(NONE));
                follower.route(Route.relay(HOST, frozen.getLocalPort()));
                try (var unanswered = frozen.accept()) {
                    var first = unanswered.getInputStream().read();

                    follower.route(cluster.toLeader());

                    client.requireConnected();
                    assertThat((char) first
                                    + new String(
                                            unanswered.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
                            .startsWith("QMQR")
                            .doesNotContain("CONNECT", cluster.id().toString());
                }
            }
        }
    }

    @Test
    void changeOfRouteClosesRelayedConnectionsButNotLocalOnes() throws Exception {
        try (var cluster = new GatewayCluster(home).serve();
                var direct = new GatewayClient(cluster.leader(), "all").login();
                var relayed = new GatewayClient(cluster.follower(), "all").login()) {
            cluster.follower().route(cluster.toLeader());
            requireServed(relayed);

            cluster.follower().route(Route.HOLD);
            relayed.requireClosed();

            try (var held = new GatewayClient(cluster.follower(), "all").write(CONNECT)) {
                until(() -> cluster.follower().connections().held() == 1);
                cluster.follower().route(Route.CLOSED);
                cluster.leader().route(Route.CLOSED);
                held.requireClosed();
            }
            requireServed(direct);
            assertThatThrownBy(() -> new GatewayClient(cluster.follower(), "all"))
                    .isInstanceOf(ConnectException.class);
            assertThat(cluster.follower().isListening()).isFalse();
        }
    }

    /** Each step of a handshake has a timer of 10 s, which must not outlive that step. */
    @Test
    @Tag("slow")
    void connectionsOutliveTheHandshakeTimeouts() throws Exception {
        var authority = new TestAuthority("test");
        var store = TestAuthority.write(authority.issue("broker"), home.resolve("broker.jks"));
        var tls = "sslEnabled=true;keyStorePath=" + store + ";keyStorePassword=" + TestAuthority.PASSWORD;
        var context = authority.context(authority.trustStore());
        try (var cluster = new GatewayCluster(home, authority, acceptor("tls", tls)).serve()) {
            var clients = new ArrayList<GatewayClient>();
            for (var gateway : List.of(cluster.leader(), cluster.follower())) {
                clients.add(new GatewayClient(gateway, "all").login());
                clients.add(new GatewayClient(gateway, "tls").startTls(context).login());
            }
            cluster.advance(Duration.ofMinutes(1));

            await().during(Duration.ofMillis(10_500))
                    .atMost(GatewayCluster.PATIENCE)
                    .until(() -> cluster.leader().connections().equals(new ConnectionCounts(2, 2, 0, 0)));

            for (var client : clients) {
                requireServed(client);
                client.close();
            }
        }
    }

    private static void requireServed(GatewayClient client) throws IOException {
        assertThat(client.write("BEGIN\ntransaction:t\nreceipt:r\n\n\0").read()).startsWith("RECEIPT");
    }

    @Test
    void connectionsOfAVanishedNodeAreClosed() throws Exception {
        try (var cluster = new GatewayCluster(home).serve();
                var relayed = new GatewayClient(cluster.follower(), "all").login()) {
            cluster.leader().closeRelayedFrom(0, "n3");
            requireServed(relayed);

            cluster.leader().closeRelayedFrom(0, "n2");

            relayed.requireClosed();
            until(() -> cluster.engine().server().getConnectionCount() == 0);
        }
    }

    @Test
    void holdingIsLimitedInNumberAndTime() throws Exception {
        try (var cluster = new GatewayCluster(home)) {
            var gateway = cluster.gateway(new MemoryBudget(500_000), "");
            try (var oldest = new GatewayClient(gateway, "all").write(CONNECT)) {
                until(() -> gateway.connections().held() == 1);
                try (var second = new GatewayClient(gateway, "all").write(CONNECT)) {
                    until(() -> gateway.connections().held() == 2);
                    cluster.advance(Duration.ofSeconds(29));
                    try (var third = new GatewayClient(gateway, "all").write(CONNECT)) {
                        oldest.requireClosed();
                        assertThat(gateway.connections().held()).isEqualTo(2);

                        cluster.advance(Duration.ofSeconds(1));

                        second.requireClosed();
                        assertThat(gateway.connections().held()).isEqualTo(1);
                        assertThat(gateway.droppedConnections()).isEqualTo(2);
                        third.socket().close();
                        until(() -> gateway.connections().equals(NONE));
                    }
                }
            }
        }
    }

    @Test
    void acceptorCanBeStartedAndStoppedThroughManagement() throws Exception {
        try (var cluster = new GatewayCluster(home, acceptor("manual", "autoStart=false")).serve()) {
            var leader = cluster.leader();
            var remoting = cluster.engine().server().getRemotingService();
            assertThat(leader.port("manual")).isEmpty();

            remoting.getAcceptor("manual").start();
            until(() -> leader.port("manual").isPresent());
            new GatewayClient(leader, "manual").login().close();

            try (var client = new GatewayClient(cluster.follower(), "all").login()) {
                remoting.getAcceptor("all").reload();
                requireServed(client);
                remoting.getAcceptor("all").stop();
                client.requireClosed();
            }
            eventually(() -> assertThatThrownBy(() -> new GatewayClient(leader, "all").close())
                    .isInstanceOf(ConnectException.class));
            try (var client = new GatewayClient(cluster.follower(), "all").write(CONNECT)) {
                client.requireClosed();
            }

            remoting.getAcceptor("all").start();
            new GatewayClient(cluster.follower(), "all").login().close();
        }
    }

    @Test
    void acceptorOptionsApplyToLocalAndRelayedConnections() throws Exception {
        var options = "connectionsAllowed=2;remotingThreads=1;batchDelay=5;backlog=77;writeBufferHighWaterMark=77777;"
                + "writeBufferLowWaterMark=7777;tcpNoDelay=false;tcpSendBufferSize=20000;tcpReceiveBufferSize=30000";
        try (var cluster = new GatewayCluster(
                                home, acceptor("small", options), acceptor("quick", "handshake-timeout=1"))
                        .serve();
                var silent = new GatewayClient(cluster.follower(), "quick").write("C");
                var direct = new GatewayClient(cluster.leader(), "small").login();
                var relayed = new GatewayClient(cluster.follower(), "small").login();
                var surplus = new GatewayClient(cluster.follower(), "small").write(CONNECT)) {
            surplus.requireClosed();
            requireServed(direct);
            requireServed(relayed);
            var channels = channelsOf(cluster);
            assertThat(channels).hasSize(2).allMatch(one -> one.config().getWriteBufferHighWaterMark() == 77777);
            assertThat(channels).map(Channel::config).allSatisfy(socket -> {
                assertThat(socket.getWriteBufferLowWaterMark()).isEqualTo(7777);
                // Linux doubles the sizes.
                assertThat(socket.getOption(ChannelOption.SO_SNDBUF)).isIn(20_000, 40_000);
                assertThat(socket.getOption(ChannelOption.SO_RCVBUF)).isIn(30_000, 60_000);
            });
            assertThat(channels).anyMatch(one -> !one.config().getOption(ChannelOption.TCP_NODELAY));
            assertThat(cluster.leader())
                    .extracting("ports.small.listener.sockets", InstanceOfAssertFactories.MAP)
                    .extractingByKey(HOST)
                    .extracting("config.backlog")
                    .isEqualTo(77);
            assertThat(channels.get(0).eventLoop()).isSameAs(channels.get(1).eventLoop());
            assertThat(channels)
                    .flatMap(channel -> channel.pipeline().toMap().values())
                    .as("handlers that remain on the hot path")
                    .filteredOn(handler -> handler.getClass().getPackage().equals(Gateway.class.getPackage()))
                    .singleElement()
                    .isInstanceOf(RelayChunks.Encoder.class);
            silent.requireClosed();
        }
    }

    @Test
    void stompWindowHoldsTheNextMessageUntilAnAcknowledgement() throws Exception {
        try (var cluster = new GatewayCluster(
                        home,
                        acceptor("size", "stompConsumerWindowSize=1"),
                        acceptor("credits", "stompConsumerCredits=1"))
                .serve()) {
            for (var name : List.of("size", "credits")) {
                try (var client = new GatewayClient(cluster.follower(), name).login()) {
                    var send = "SEND\ndestination:" + name + "\nreceipt:1\n\n";
                    client.write(send + "first\0").read();
                    client.write(send + "second\0").read();
                    var first = client.write("SUBSCRIBE\nid:1\nack:client\ndestination:" + name + "\n\n\0")
                            .read();
                    var queue = cluster.engine().gate(name);
                    TestEngine.awaitExecutor(queue);
                    assertThat(queue.getDeliveringCount()).as(name).isOne();

                    client.write("ACK\nid:" + first.replaceFirst("(?s).*\nack:(\\S+).*", "$1") + "\n\n\0");

                    assertThat(client.read()).endsWith("second");
                }
            }
        }
    }

    @Test
    void connectionRouterSelectsRelayedClients() throws Exception {
        var routers = """
                <connection-routers><connection-router name="red">
                  <key-type>CLIENT_ID</key-type><local-target-filter>red.*</local-target-filter>
                </connection-router></connection-routers><acceptors>""";
        try (var cluster = new GatewayCluster(home);
                var engine = TestEngine.behind(
                        cluster.leader(),
                        0,
                        home,
                        EngineSettings.DEFAULT,
                        xml -> xml.replace("protocols=", "router=red;protocols=")
                                .replace("<acceptors>", routers))) {
            cluster.leader().route(Route.LOCAL);
            cluster.follower().route(cluster.toLeader());
            var login = TestEngine.CREDENTIAL;
            var factory = new JmsConnectionFactory(
                    login.secretId(),
                    login.secretKey(),
                    "amqp://" + HOST + ":" + cluster.follower().port("all").orElseThrow());
            try (var red = factory.createConnection();
                    var blue = factory.createConnection()) {
                red.setClientID("red-1");
                red.createSession();
                assertThat(engine.server().getSessions()).isNotEmpty();

                assertThatThrownBy(() -> blue.setClientID("blue-1")).hasMessageContaining("router red rejected");
            }
        }
    }

    @Test
    void acceptorOffersOnlyItsSaslMechanisms() throws Exception {
        try (var cluster = new GatewayCluster(home, acceptor("plain", "saslMechanisms=PLAIN")).serve();
                var client = new GatewayClient(cluster.follower(), "plain").write("AMQP\3\1\0\0")) {
            var input = new DataInputStream(client.socket().getInputStream());
            input.skipNBytes(8);

            assertThat(input.readNBytes(input.readInt() - Integer.BYTES))
                    .asString(StandardCharsets.ISO_8859_1)
                    .contains("PLAIN")
                    .doesNotContain("SCRAM");
        }
    }

    private static List<Channel> channelsOf(GatewayCluster cluster) {
        return cluster.engine().server().getRemotingService().getConnections().stream()
                .map(connection -> ((NettyConnection) connection.getTransportConnection()).getChannel())
                .toList();
    }

    @Test
    void blockedEngineDoesNotDelayRelaying() throws Exception {
        try (var cluster = new GatewayCluster(home, acceptor("single", "remotingThreads=1")).serve();
                var next = new GatewayCluster(Files.createDirectory(home.resolve("next"))).serve();
                var client = new GatewayClient(cluster.leader(), "single").login()) {
            var release = new Semaphore(0);
            channelsOf(cluster).get(0).eventLoop().execute(release::acquireUninterruptibly);
            try {
                var nextLeader = next.gateway(new MemoryBudget(1L << 30), acceptor("single", "protocols=STOMP"));
                nextLeader.openRelayPort(new RelaySettings("n3", cluster.id(), HOST, 0, null));

                cluster.leader().route(Route.relay(HOST, nextLeader.relayPort().orElseThrow()));

                try (var relayed = new GatewayClient(cluster.leader(), "single")) {
                    relayed.write(CONNECT);
                    until(() -> nextLeader.connections().held() == 1);
                }
            } finally {
                release.release();
            }
            requireServed(client);
        }
    }

    @Test
    void portThatIsInUseIsReportedAndOpenedLater() throws Exception {
        try (var cluster = new GatewayCluster(home)) {
            var port = FreePort.next();
            Gateway gateway;
            try (var taken = new ServerSocket(port, 1, InetAddress.getByName(HOST))) {
                gateway = cluster.gateway(
                        new MemoryBudget(1L << 30),
                        "<acceptor name='taken'>tcp://%s:%d</acceptor><acceptor name='any'>tcp://%s:0</acceptor>"
                                .formatted(HOST, taken.getLocalPort(), HOST));

                assertThat(gateway.portProblems())
                        .singleElement()
                        .asString()
                        .startsWith("acceptor 'taken': cannot listen on " + HOST + ":" + port + ": Address already");
                new GatewayClient(gateway, "any").close();
            }
            until(() -> gateway.portProblems().isEmpty());
            new GatewayClient(port).close();
        }
    }
}
