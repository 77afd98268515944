/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests pushes through a proxy. The proxy and the endpoint are test servers, and every host name resolves to the
 * loopback address.
 */
final class PushProxyTest {
    @AutoClose
    private final RawEndpoint endpoint = new RawEndpoint(RawEndpoint.always("HTTP/1.1 204 No Content\r\n\r\n"));

    @AutoClose
    private final LoopbackProxy proxy = new LoopbackProxy(endpoint);

    private final int port = endpoint.uri("/").getPort();

    PushProxyTest() throws IOException {}

    @Test
    void proxyReceivesCheckedAddressAndEndpointReceivesHostName() throws Exception {
        try (var client = client("me:p%40ss@" + proxy.authority(), "127.0.0.1", "10.0.0.0/8")) {
            assertThat(post(client)).isEqualTo(204);
        }

        assertThat(proxy.requests)
                .containsExactly("CONNECT 127.0.0.1:" + port + " HTTP/1.1\r\nHost: 127.0.0.1:" + port
                        + "\r\nProxy-Authorization: Basic bWU6cEBzcw==\r\n\r\n");
        assertThat(endpoint.requests.take())
                .startsWith("POST /hook HTTP/1.1\r\n")
                .contains("Host: shop.test:" + port)
                .doesNotContain("Proxy-Authorization")
                .endsWith("hello");
    }

    @ParameterizedTest
    @CsvSource({"''", "127.0.0.1"})
    void forbiddenAddressIsRejectedWithAndWithoutProxyBypass(String bypassed) {
        try (var client = client(proxy.authority(), "", bypassed)) {
            assertThatThrownBy(() -> post(client)).hasCauseInstanceOf(EndpointGuard.ForbiddenAddressException.class);
        }

        assertThat(proxy.requests).isEmpty();
        assertThat(endpoint.connections).hasValue(0);
    }

    @Test
    void bypassedNetworksAreReachedDirectly() {
        try (var client = client(proxy.authority(), "127.0.0.1", "127.0.0.0/8")) {
            assertThat(post(client)).isEqualTo(204);
        }

        assertThat(proxy.requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"HTTP/1.1 407 Login, was rejected with status 407", "LONG, no valid response to CONNECT"})
    void failedTunnelIsReportedWithoutFallbackToDirectConnection(String line, String reason) throws Exception {
        try (var rejecting =
                        new RawEndpoint(RawEndpoint.always(line.replace("LONG", "x".repeat(20_000)) + "\r\n\r\n"));
                var client = client("me:s3cret@my_proxy:" + rejecting.uri("/").getPort(), "127.0.0.1", "")) {
            // Post more often than the client has connections.
            for (var i = 0; i < 3; i++) {
                assertThatThrownBy(() -> post(client))
                        .hasMessageContainingAll("proxy my_proxy:", reason)
                        .hasMessageNotContaining("s3cret");
            }

            await().until(() -> rejecting.closed.get() == rejecting.connections.get());
        }
        assertThat(endpoint.connections).hasValue(0);
    }

    private static PushClient client(String proxy, String allowed, String bypassed) {
        return PushTestData.loopbackClient(Map.of(
                "push-proxy",
                "http://" + proxy,
                "push-allowed-networks",
                allowed,
                "push-proxy-bypass-networks",
                bypassed));
    }

    private int post(PushClient client) {
        return client.post(
                        "a",
                        URI.create("http://shop.test:" + port + "/hook"),
                        PushTestData.request(),
                        Duration.ofSeconds(15))
                .join()
                .status();
    }
}
