/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.ConfigurationException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timing")
final class AdminServerTest {
    @Test
    void followerIsReadyButNotLeader() throws Exception {
        try (var server = server(new AdminSettings("127.0.0.1", freePort()), () -> "m 1\n")) {
            server.start();

            assertThat(get(server, "GET", "/health/live").statusCode()).isEqualTo(200);
            assertThat(get(server, "GET", "/health/ready").statusCode()).isEqualTo(200);
            var leader = get(server, "GET", "/health/leader");
            assertThat(leader.statusCode()).isEqualTo(503);
            assertThat(leader.body()).isEqualTo("{\"leader\":false}");
            assertThat(get(server, "GET", "/metrics").body()).isEqualTo("m 1\n");
            var head = get(server, "HEAD", "/metrics");
            assertThat(head.statusCode()).isEqualTo(200);
            assertThat(head.headers().firstValue("Content-Length")).hasValue("4");
            assertThat(get(server, "POST", "/metrics").statusCode()).isEqualTo(405);
            assertThat(get(server, "OPTIONS", "/metrics").statusCode()).isEqualTo(405);
            assertThat(get(server, "GET", "/metrics/").statusCode()).isEqualTo(404);
            var unknown = get(server, "GET", "/metrics/more");
            assertThat(unknown.statusCode()).isEqualTo(404);
            assertThat(unknown.headers().firstValue("Cache-Control")).hasValue("no-store");
            assertThat(unknown.body()).contains("/health/ready");
        }
    }

    @Test
    void failingPageGetsOneResponseAndNextRequestIsServed() throws Exception {
        Supplier<String> broken = () -> {
            throw new IllegalStateException("no figures");
        };
        try (var server = server(new AdminSettings("127.0.0.1", freePort()), broken)) {
            server.start();
            try (var socket = new Socket(
                    InetAddress.getLoopbackAddress(), server.endpoint().getPort())) {
                var next = "GET /health/live HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n";
                socket.getOutputStream().write(("GET /metrics HTTP/1.1\r\nHost: h\r\n\r\n" + next).getBytes(US_ASCII));

                assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                        .startsWith("HTTP/1.1 500 ")
                        .endsWith("{\"alive\":true}");
            }
        }
    }

    @Test
    void evictsOldestConnectionOfClientWithMostConnections() throws Exception {
        var held = new ArrayList<Socket>();
        try (var server = server(new AdminSettings("127.0.0.1", freePort()), () -> "")) {
            server.start();
            var host = InetAddress.getByName("127.0.0.1");
            var port = server.endpoint().getPort();
            try (var other = new Socket(host, port, InetAddress.getByName("127.0.0.2"), 0)) {
                assertThat(statusOf(other)).isEqualTo("HTTP/1.1 200 OK");
                for (var i = 0; i < 500; i++) {
                    var socket = new Socket(host, port);
                    held.add(socket);
                    assertThat(statusOf(socket)).isEqualTo("HTTP/1.1 200 OK");
                }

                assertThat(held.get(0).getInputStream().read()).isEqualTo(-1);
                assertThat(statusOf(held.get(499))).isEqualTo("HTTP/1.1 200 OK");
                assertThat(statusOf(other)).isEqualTo("HTTP/1.1 200 OK");
            }
        } finally {
            for (var socket : held) {
                socket.close();
            }
        }
    }

    /** Sends one request and leaves the connection open. */
    private static String statusOf(Socket socket) throws IOException {
        socket.setSoTimeout(20_000);
        socket.getOutputStream().write("HEAD /health/live HTTP/1.1\r\nHost: h\r\n\r\n".getBytes(US_ASCII));
        var head = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
        return head.lines().takeWhile(line -> !line.isEmpty()).toList().get(0);
    }

    @Test
    void settingsHaveDefaultsAndRejectInvalidInput() {
        assertThat(AdminSettings.of(Map.of())).isEqualTo(new AdminSettings("127.0.0.1", 9090));
        assertThat(AdminSettings.of(Map.of("host", "::1", "port", " 1 "))).isEqualTo(new AdminSettings("::1", 1));
        assertThatThrownBy(() -> AdminSettings.of(Map.of("prot", "1")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("'prot'")
                .hasMessageContaining("[host, https-port, key-store, key-store-password, port, public-metrics,"
                        + " session-seconds, trust-store, trust-store-password]");
        assertThatThrownBy(() -> AdminSettings.of(Map.of("port", "0")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("'0'; allowed: 1 to 65535");
        assertThatThrownBy(() -> AdminSettings.of(Map.of("port", "x"))).isInstanceOf(ConfigurationException.class);
    }

    @Test
    void tlsRequiresKeyStore() {
        assertThatThrownBy(() -> AdminSettings.of(Map.of("https-port", "9443")))
                .hasMessageContaining("needs 'key-store' and 'key-store-password'");
    }

    private static HttpResponse<String> get(AdminServer server, String method, String path) throws Exception {
        var request = HttpRequest.newBuilder(server.endpoint().resolve(path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static int freePort() throws Exception {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static final class FollowerHealth implements Health {
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public boolean isLeader() {
            return false;
        }
    }

    private static AdminServer server(AdminSettings settings, Supplier<String> metrics) {
        return new AdminServer(
                settings,
                new FollowerHealth(),
                anybody -> metrics.get(),
                anybody -> CompletableFuture.completedFuture(metrics.get()),
                (request, response, callback) -> false);
    }
}
