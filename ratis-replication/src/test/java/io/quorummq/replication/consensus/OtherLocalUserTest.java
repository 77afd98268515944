/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.peer.LinkTransport;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.testing.OtherUserProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a peer port without TLS and its callers exchange nothing with another user of the machine. */
final class OtherLocalUserTest {
    private static final String LINK = "QMQLINK1";
    private static final String GRPC = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    @TempDir
    Path directory;

    @Test
    void portClosesTheConnectionsOfAnotherUser() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.singleNodeSettings())) {
            var node = cluster.form().leader();
            var port = node.member.port();
            try (var proxy = new OtherUserProxy(port)) {
                for (var greeting : List.of(LINK, GRPC)) {
                    assertThat(isAnswered(port, greeting)).isTrue();
                    assertThat(isAnswered(proxy.port(), greeting)).as(greeting).isFalse();
                }

                node.raft.close();
                var standalone = new PeerPort(node.services, null).listen(NodeAddress.of(node.member.address()));
                try (standalone) {
                    assertThat(isAnswered(port, GRPC)).isTrue();
                    assertThat(isAnswered(proxy.port(), GRPC)).isFalse();
                }
            }
        }
    }

    @Test
    void nodesSendNoCallToAnotherUserOnThePortOfAStoppedNode() throws Exception {
        var calls = new CopyOnWriteArrayList<String>();
        var closed = new AtomicInteger();
        var mock = NettyServerBuilder.forAddress(new InetSocketAddress(HOST, 0))
                .addStreamTracerFactory(new ServerStreamTracer.Factory() {
                    @Override
                    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                        calls.add(method);
                        return new ServerStreamTracer() {};
                    }
                })
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public void transportTerminated(Attributes connection) {
                        closed.incrementAndGet();
                    }
                })
                .build()
                .start();
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings())) {
            var leader = cluster.form().leader();
            var stopped = cluster.nodes.stream()
                    .filter(node -> !node.equals(leader))
                    .findFirst()
                    .orElseThrow();
            stopped.raft.close();
            try (var proxy = new OtherUserProxy(OtherUserProxy.STRANGER, stopped.member.port(), mock.getPort())) {
                // Only Ratis connects until here.
                await().atMost(TestCluster.PATIENCE).until(() -> closed.get() >= 3 || !calls.isEmpty());
                assertThat(calls).isEmpty();

                var address = new NodeAddress(stopped.member.host(), proxy.port());
                assertThatThrownBy(() -> leader.calls
                                .call(address, "echo", new byte[0], TestCluster.PATIENCE)
                                .get())
                        .hasCauseInstanceOf(NotSentException.class)
                        .hasMessageContaining("user " + OtherUserProxy.STRANGER);
                assertThat(calls).isEmpty();
            }
        } finally {
            mock.shutdownNow();
        }
    }

    @Test
    void linkToAnotherUserFails() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.singleNodeSettings());
                var mock = new ServerSocket(0, 0, HOST);
                var proxy = new OtherUserProxy(mock.getLocalPort())) {
            var node = cluster.nodes.get(0);
            var links = LinkTransport.of(new PeerPort(node.services, null).raftParameters(node.member.id()));
            new Thread(new FutureTask<>(() -> {
                        try (var caller = mock.accept()) {
                            return caller.getInputStream().transferTo(caller.getOutputStream());
                        }
                    }))
                    .start();

            try (var link = links.to(new NodeAddress(node.member.host(), proxy.port()))) {
                assertThatIOException()
                        .isThrownBy(() -> link.connect(TestCluster.PATIENCE))
                        .withMessageContaining("user " + OtherUserProxy.STRANGER);
            }
        }
    }

    private static boolean isAnswered(int port, String greeting) throws IOException {
        try (var socket = new Socket(HOST, port)) {
            socket.setSoTimeout((int) TestCluster.PATIENCE.toMillis());
            socket.getOutputStream().write(greeting.getBytes(US_ASCII));
            return socket.getInputStream().read() >= 0;
        }
    }
}
