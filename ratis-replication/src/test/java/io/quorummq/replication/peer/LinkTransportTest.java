/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.replication.FreePort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("timing")
final class LinkTransportTest {
    private static final Duration SILENCE = Duration.ofSeconds(60);
    private static final BytesValue SMALL = BytesValue.of(ByteString.copyFromUtf8("small"));

    @TempDir
    Path directory;

    private final NodeAddress address = new NodeAddress("127.0.0.1", FreePort.next());
    private final AtomicInteger served = new AtomicInteger();
    private Server server;

    @AfterEach
    void stop() {
        if (server != null) {
            server.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void echoesFramesOfAnySizeUntilPortCloses(boolean isTls) throws Exception {
        var tls = isTls ? new PeerTestCertificateAuthority().filesIn(directory) : null;
        echo(tls);
        try (var link = new LinkTransport(tls == null ? null : tls.config()).to(address)) {
            link.connect(SILENCE);
            for (var message : List.of(SMALL, BytesValue.of(ByteString.copyFromUtf8("large".repeat(500_000))), SMALL)) {
                link.send(message);
                assertThat(BytesValue.parseFrom(link.receive())).isEqualTo(message);
            }

            server.shutdownNow();

            assertThatThrownBy(link::receive)
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(SocketTimeoutException.class);
            assertThat(server.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void closesConnectionAcceptedJustBeforePortCloses() throws Exception {
        var acceptor = new LinkTransport(null).acceptor();
        var accepted = new CompletableFuture<Boolean>();
        var mayBuildPipeline = new CompletableFuture<Boolean>();
        var mayCloseConnections = new CompletableFuture<Boolean>();
        var paused = new ProtocolNegotiator() {
            @Override
            public AsciiString scheme() {
                return acceptor.scheme();
            }

            @Override
            public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
                accepted.complete(true);
                mayBuildPipeline.join();
                return acceptor.newHandler(http2);
            }

            @Override
            public void close() {
                mayCloseConnections.join();
                acceptor.close();
            }
        };
        var boss = new NioEventLoopGroup(1);
        var worker = new NioEventLoopGroup(1);
        try (var client = new Socket()) {
            server = builder()
                    .channelType(NioServerSocketChannel.class)
                    .bossEventLoopGroup(boss)
                    .workerEventLoopGroup(worker)
                    .protocolNegotiator(paused)
                    .build()
                    .start();
            client.connect(new InetSocketAddress(address.host(), address.port()));
            accepted.get(30, TimeUnit.SECONDS);

            server.shutdownNow();
            mayCloseConnections.complete(true);
            // Once this task has run, gRPC has sent its command to the empty pipeline.
            boss.submit(() -> {}).get(30, TimeUnit.SECONDS);
            mayBuildPipeline.complete(true);

            assertThat(server.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            mayCloseConnections.complete(true);
            mayBuildPipeline.complete(true);
            var unusedBoss = boss.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            var unusedWorker = worker.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }

    @Test
    void rejectsClientWithoutClusterCertificate() throws Exception {
        var own = new PeerTestCertificateAuthority().filesIn(directory.resolve("own"));
        var stranger = new PeerTestCertificateAuthority().filesIn(directory.resolve("stranger"));
        // Make the client trust the node, so that the rejection comes from the node.
        Files.copy(
                own.directory().resolve(TlsFiles.AUTHORITY),
                stranger.directory().resolve(TlsFiles.AUTHORITY),
                StandardCopyOption.REPLACE_EXISTING);
        echo(own);

        assertRejected(new LinkTransport(stranger.config()), SMALL);
        assertRejected(new LinkTransport(null), SMALL);
    }

    @Test
    void oversizedFrameClosesLink() throws Exception {
        echo(null);

        assertRejected(
                new LinkTransport(null), BytesValue.of(ByteString.copyFrom(new byte[LinkTransport.FRAME_BYTES_MAX])));
    }

    @Test
    void connectFailsOnGrpcOnlyPort() throws Exception {
        server = builder().build().start();

        try (var link = new LinkTransport(null).to(address)) {
            assertThatThrownBy(() -> link.connect(SILENCE)).isInstanceOf(IOException.class);
        }
    }

    private void assertRejected(LinkTransport caller, BytesValue message) {
        try (var link = caller.to(address)) {
            assertThatThrownBy(() -> {
                        link.connect(SILENCE);
                        link.send(message);
                        link.receive();
                    })
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(SocketTimeoutException.class);
        }
        assertThat(served).hasValue(0);
    }

    private void echo(@Nullable TlsFiles tls) throws IOException {
        var links = new LinkTransport(tls == null ? null : tls.config());
        links.serve(frame -> {
            served.incrementAndGet();
            return CompletableFuture.completedFuture(BytesValue.parseFrom(frame));
        });
        server = builder().protocolNegotiator(links.acceptor()).build().start();
    }

    private NettyServerBuilder builder() {
        return NettyServerBuilder.forAddress(new InetSocketAddress(address.host(), address.port()));
    }
}
