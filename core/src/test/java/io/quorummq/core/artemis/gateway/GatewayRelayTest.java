/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import static io.quorummq.core.artemis.engine.GatewayCluster.HOST;
import static io.quorummq.core.artemis.engine.GatewayCluster.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.epoll.Epoll;
import io.quorummq.core.artemis.engine.GatewayClient;
import io.quorummq.core.artemis.engine.GatewayCluster;
import io.quorummq.core.artemis.engine.RelayWire;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.memory.SocketMemory;
import io.quorummq.testing.TestSeed;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the copying of relayed bytes, with a server socket in place of the leader's relay port. */
final class GatewayRelayTest {
    private static final int MORE_THAN_SOCKET_BUFFERS = 24 << 20;

    private final ExecutorService writers = Executors.newCachedThreadPool();
    private GatewayCluster cluster;
    private ServerSocket leader;

    @BeforeEach
    void start(@TempDir Path home) throws Exception {
        cluster = new GatewayCluster(home);
        leader = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        leader.setSoTimeout((int) GatewayCluster.PATIENCE.toMillis());
        cluster.follower().route(Route.relay(HOST, leader.getLocalPort()));
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
        leader.close();
        writers.shutdownNow();
    }

    /** Reads the header of the next relayed connection, without responding. */
    private Socket nextRequest() throws Exception {
        var socket = leader.accept();
        socket.setSoTimeout(leader.getSoTimeout());
        var in = new DataInputStream(socket.getInputStream());
        RelayWire.challenge(socket, cluster.id(), leader.getLocalPort());
        in.skipNBytes(32);
        in.skipNBytes(in.readInt());
        return socket;
    }

    private Socket accept(GatewayClient client) throws Exception {
        client.write("!");
        var socket = nextRequest();
        socket.getOutputStream().write('A');
        assertThat(socket.getInputStream().read()).isEqualTo('!');
        return socket;
    }

    private CompletableFuture<Void> writeAndClose(Socket socket, byte[] bytes) {
        return CompletableFuture.runAsync(
                () -> {
                    try (OutputStream out = socket.getOutputStream()) {
                        out.write(bytes);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                writers);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void slowReceiverPausesTheSenderAndGetsEverythingBeforeTheClose(boolean isClientSending) throws Exception {
        var bytes = new byte[MORE_THAN_SOCKET_BUFFERS];
        new Random(TestSeed.get()).nextBytes(bytes);
        var gateway = cluster.follower();
        try (var client = new GatewayClient(gateway, "all");
                var relayed = accept(client)) {
            var writing = writeAndClose(isClientSending ? client.socket() : relayed, bytes);
            until(() -> gateway.bufferedBytes() > 0);
            await().during(Duration.ofMillis(200))
                    .until(() -> gateway.bufferedBytes() <= 64 << 10 && !writing.isDone());

            var received = (isClientSending ? relayed : client.socket())
                    .getInputStream()
                    .readAllBytes();

            assertThat(Arrays.mismatch(received, bytes)).isEqualTo(-1);
            until(() -> gateway.bufferedBytes() == 0 && gateway.connections().relayedOut() == 0);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 80_000})
    void clientThatDoesNotWaitForAResponseIsStillRelayed(int length) throws Exception {
        var text = "x".repeat(length);
        try (var client = new GatewayClient(cluster.follower(), "all")) {
            until(() -> cluster.follower().connections().held() == 1);
            cluster.advance(Duration.ofSeconds(5));
            client.write(text);
            try (var relayed = nextRequest()) {
                client.socket().shutdownOutput();
                // Only epoll notices the end of a stream that is not being read.
                if (length == 10 || Epoll.isAvailable()) {
                    client.requireClosed();
                }

                relayed.getOutputStream().write('A');

                assertThat(relayed.getInputStream().readAllBytes().length).isEqualTo(length);
            }
        }
    }

    @Test
    void receiverThatWritesAfterTheSenderHasClosedStillGetsEverything() throws Exception {
        leader.setReceiveBufferSize(4096);
        var gateway = cluster.follower();
        try (var client = new GatewayClient(gateway, "all");
                var relayed = accept(client)) {
            TestEngine.now(writeAndClose(client.socket(), new byte[100_000]));
            until(() -> gateway.connections().relayedOut() == 0);

            relayed.getOutputStream().write('\n');

            assertThat(relayed.getInputStream().readAllBytes().length).isEqualTo(100_000);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void processThatTookTheRelayPortLearnsNothing(boolean passesOnTheProofOfAnotherPort) throws Exception {
        try (var client = new GatewayClient(cluster.follower(), "all").write(GatewayClient.CONNECT);
                var impostor = leader.accept()) {
            impostor.setSoTimeout(leader.getSoTimeout());
            if (passesOnTheProofOfAnotherPort) {
                RelayWire.challenge(
                        impostor, cluster.id(), cluster.leader().relayPort().orElseThrow());
            } else {
                RelayWire.challenge(impostor, UUID.randomUUID(), leader.getLocalPort());
            }

            assertThat(impostor.getInputStream().readAllBytes()).isEmpty();
            assertThat(cluster.follower().connections().held())
                    .as(client.address())
                    .isEqualTo(1);
        }
    }

    @Test
    void stalledConnectionIsClosedWhenTheBuffersAreFull() throws Exception {
        var gateway = cluster.gateway(new MemoryBudget(600_000), "");
        gateway.openRelayPort(new RelaySettings("n3", cluster.id(), HOST, 0, null));
        gateway.route(Route.relay(HOST, leader.getLocalPort()));
        var bytes = new byte[MORE_THAN_SOCKET_BUFFERS];
        try (var first = new GatewayClient(gateway, "all");
                var toFirst = accept(first);
                var second = new GatewayClient(gateway, "all");
                var toSecond = accept(second)) {
            var firstWrite = writeAndClose(toFirst, bytes);
            // TCP accepts a little more after its first probes of a closed window, which would restart the stall.
            await().during(Duration.ofSeconds(1)).until(() -> gateway.bufferedBytes() > 0);
            cluster.advance(SocketMemory.STALL_MIN);

            var secondWrite = writeAndClose(toSecond, bytes);

            until(() -> firstWrite.isCompletedExceptionally() || secondWrite.isCompletedExceptionally());
            assertThat(gateway.droppedConnections()).isEqualTo(1);
            assertThat(gateway.bufferedBytes()).isLessThanOrEqualTo(60_000);
            assertThat(firstWrite).isCompletedExceptionally();
        }
    }

    @Test
    void changeOfRouteDoesNotWaitForAFrozenLeader() throws Exception {
        var gateway = cluster.follower();
        try (var client = new GatewayClient(gateway, "all");
                var frozen = accept(client)) {
            var writing = writeAndClose(client.socket(), new byte[MORE_THAN_SOCKET_BUFFERS]);
            until(() -> gateway.bufferedBytes() > 0);

            gateway.route(Route.HOLD);

            until(() -> writing.isCompletedExceptionally() && gateway.bufferedBytes() == 0);
            assertThat(frozen.isClosed()).isFalse();
        }
    }
}
