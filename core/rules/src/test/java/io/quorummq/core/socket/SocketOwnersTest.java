/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.quorummq.core.socket.SocketOwners.UntrustedUserException;
import io.quorummq.testing.MissingPrerequisite;
import io.quorummq.testing.OtherUserProxy;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.URISyntaxException;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the check of local users against the socket tables of the running kernel. */
final class SocketOwnersTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    @ParameterizedTest
    @CsvSource({"127.0.0.1, false", "127.0.0.1, true", "0.0.0.0, false", "0.0.0.0, true"})
    void ownSocketsAreTrusted(String host, boolean isOnlyIpv4) throws IOException {
        try (var server =
                isOnlyIpv4 ? ServerSocketChannel.open(StandardProtocolFamily.INET) : ServerSocketChannel.open()) {
            var port = server.bind(new InetSocketAddress(host, 0)).socket().getLocalPort();
            var listener = SocketOwners.requireTrustedListener(new InetSocketAddress(HOST, port));
            try (var client = new Socket(HOST, port);
                    var accepted = server.accept()) {
                listener.requireUnchanged();
                requireTrustedPeer(client);
                requireTrustedPeer(accepted.socket());
            }
        }
    }

    @Test
    void otherUserIsRejectedAtBothEnds() throws IOException {
        try (var server = new ServerSocket(0, 0, HOST);
                var proxy = new OtherUserProxy(server.getLocalPort());
                var client = new Socket(HOST, proxy.port());
                var accepted = server.accept()) {
            for (var socket : new Socket[] {client, accepted}) {
                assertThatIOException()
                        .isThrownBy(() -> requireTrustedPeer(socket))
                        .isInstanceOf(UntrustedUserException.class)
                        .withMessageContaining("user " + OtherUserProxy.STRANGER);
            }
            assertThatIOException()
                    .isThrownBy(() -> SocketOwners.requireTrustedListener(new InetSocketAddress(HOST, proxy.port())))
                    .isInstanceOf(UntrustedUserException.class);
        }
    }

    @Test
    void closedSocketIsNotTakenForOneOfRoot() throws IOException {
        try (var server = new ServerSocket(0, 0, HOST)) {
            new Socket(HOST, server.getLocalPort()).close();
            try (var accepted = server.accept()) {
                assertThat(accepted.getInputStream().read()).isNegative();

                assertThatIOException().isThrownBy(() -> requireTrustedPeer(accepted));
            }
        }
    }

    @Test
    void listenerThatHasClosedProvesNothing() throws IOException {
        SocketOwners.Listener listener;
        try (var server = new ServerSocket(0, 0, HOST)) {
            listener = SocketOwners.requireTrustedListener(new InetSocketAddress(HOST, server.getLocalPort()));
        }

        assertThatIOException().isThrownBy(listener::requireUnchanged);
    }

    @Test
    void ownerOfTheInstanceIsTrusted(@TempDir Path directory) throws IOException {
        var owner = OtherUserProxy.STRANGER + 1;
        try (var server = new ServerSocket(0, 0, HOST);
                var proxy = new OtherUserProxy(owner, 0, server.getLocalPort())) {
            Files.setAttribute(directory, "unix:uid", owner);

            SocketOwners.trustOwnerOf(directory);

            SocketOwners.requireTrustedListener(new InetSocketAddress(HOST, proxy.port()))
                    .requireUnchanged();
        }
    }

    @Test
    void connectionsThatAreCheckedTogetherGetTheirOwnResults() throws Exception {
        try (var server = new ServerSocket(0, 0, HOST);
                var proxy = new OtherUserProxy(server.getLocalPort());
                var own = new Socket(HOST, server.getLocalPort());
                var ofOwn = server.accept();
                var foreign = new Socket(HOST, proxy.port());
                var ofForeign = server.accept()) {
            var sockets = List.of(own, foreign, ofOwn, ofForeign);
            var results = IntStream.range(0, 200)
                    .mapToObj(i -> sockets.get(i % sockets.size()))
                    .map(socket -> SocketOwners.checkPeer(
                                    socket.getLocalSocketAddress(), socket.getRemoteSocketAddress())
                            .handle((done, failure) -> failure == null))
                    .toList();

            for (var i = 0; i < results.size(); i++) {
                assertThat(results.get(i).get(1, TimeUnit.MINUTES)).isEqualTo(i % 2 == 0);
            }
        }
    }

    @Test
    void portWithoutAListenerRefusesTheConnection() throws IOException {
        try (var unused = new Socket()) {
            unused.bind(new InetSocketAddress(HOST, 0));

            assertThatIOException()
                    .isThrownBy(() ->
                            SocketOwners.requireTrustedListener(new InetSocketAddress(HOST, unused.getLocalPort())))
                    .isExactlyInstanceOf(ConnectException.class);
        }
    }

    @Test
    void usersThatANamespaceShowsAsNobodyAreToldApart() throws Exception {
        try (var proxy = new OtherUserProxy(1)) {
            if (new ProcessBuilder("sh", "-c", "unshare --user true").start().waitFor() != 0) {
                MissingPrerequisite.skipTest("needs user namespaces and unshare");
            }
            var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
            var command = new ProcessBuilder("unshare", "--user", java, Unmapped.class.getName(), "" + proxy.port());
            command.environment().put("CLASSPATH", locationOf(Unmapped.class) + ":" + locationOf(SocketOwners.class));

            var output = command.redirectErrorStream(true)
                    .start()
                    .inputReader()
                    .lines()
                    .toList();

            assertThat(output).contains("trusted", "rejected");
        }
    }

    private static Path locationOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /** Checks a listener of its own and the given port, in a namespace that maps no user. */
    static final class Unmapped {
        private Unmapped() {}

        public static void main(String[] arguments) throws IOException {
            var host = InetAddress.getLoopbackAddress();
            var parent = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
            try (var own = new ServerSocket(0, 0, host)) {
                SocketOwners.requireTrustedListener(new InetSocketAddress(host, own.getLocalPort()));
                parent.println("trusted");
                SocketOwners.requireTrustedListener(new InetSocketAddress(host, Integer.parseInt(arguments[0])));
            } catch (UntrustedUserException e) {
                parent.println("rejected");
            }
        }
    }

    private static void requireTrustedPeer(Socket socket) throws IOException {
        SocketOwners.requireTrustedPeer(socket.getLocalSocketAddress(), socket.getRemoteSocketAddress());
    }
}
