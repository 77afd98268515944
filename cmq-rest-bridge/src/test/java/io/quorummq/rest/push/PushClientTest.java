/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the push client against test servers on the loopback interface. */
final class PushClientTest {
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final PushClient CLIENT = PushTestData.loopbackClient(Map.of("push-allowed-networks", "127.0.0.1"));

    @AfterAll
    static void close() {
        CLIENT.close();
    }

    @Test
    void messageIsPostedToExactUrl() throws Exception {
        try (var endpoint = new RawEndpoint(RawEndpoint.always("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"))) {
            assertThat(post(endpoint.uri("/a%20b/?token=x%2Fy&flag&=")).join()).isEqualTo(200);

            var request = endpoint.requests.take();
            assertThat(request)
                    .startsWith("POST /a%20b/?token=x%2Fy&flag&= HTTP/1.1\r\n")
                    .contains("User-Agent: Qcloud Notification Service Agent\r\n")
                    .contains("Content-Type: text/plain\r\n")
                    .doesNotContain("Accept-Encoding", "Cookie")
                    .endsWith("\r\n\r\nhello");
            assertThat(new String(request.getBytes(ISO_8859_1), UTF_8)).contains("x-cmq-message-tag: red, 蓝\r\n");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 204 No Content\r\n\r\n",
                "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n",
                "HTTP/1.0 204 \r\n\r\n"
            })
    void returnsStatusOfFinalResponse(String response) throws Exception {
        try (var endpoint = new RawEndpoint(RawEndpoint.always(response))) {
            assertThat(post(endpoint.uri("/")).join()).isEqualTo(204);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"102", "103", "104", "199", "100 100", "103 100 102 150 103"})
    void interimResponsesAreSkippedAndConnectionStaysUsable(String statuses) throws Exception {
        var interim = statuses.replaceAll("(\\d+) ?", "HTTP/1.1 $1 Wait\r\nLink: </a.css>\r\n\r\n");
        try (var endpoint = new RawEndpoint(RawEndpoint.always(interim + "HTTP/1.1 204 No Content\r\n\r\n"))) {
            for (var i = 0; i < 3; i++) {
                assertThat(post(endpoint.uri("/"))).succeedsWithin(LONG).isEqualTo(204);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.1 104 Wait\r\n\r\n", "HTTP/1.1 103 Early Hints\r\nLink: <"})
    void requestWithoutFinalResponseFailsAtDeadline(String response) throws Exception {
        try (var endpoint = new RawEndpoint(RawEndpoint.always(response))) {
            assertThat(post("a", endpoint.uri("/"), Duration.ofMillis(500)))
                    .failsWithin(LONG)
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(TimeoutException.class);

            Awaitility.await().until(() -> endpoint.closed.get() == endpoint.connections.get());
        }
    }

    @Test
    void deadlineIncludesNameResolution() {
        var settings = new PushSettings(new IpNetworkSet(List.of()), Optional.empty());
        try (var client = new PushClient(
                1, settings, address -> false, InstantSource.system(), system -> (host, port, context, never) -> {})) {
            assertThat(client.post(
                            "a", URI.create("http://slow.test/"), PushTestData.request(), Duration.ofMillis(100)))
                    .failsWithin(LONG)
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(TimeoutException.class);
        }
    }

    @Test
    void endlessInterimResponsesCloseTheConnection() throws Exception {
        try (var endpoint = new RawEndpoint((request, out) -> {
            while (true) {
                out.write("HTTP/1.1 102 Processing\r\n\r\n".getBytes(ISO_8859_1));
            }
        })) {
            assertThatThrownBy(() -> post(endpoint.uri("/")).join())
                    .hasRootCauseMessage("the push endpoint sent more than 100 interim responses (HTTP 1xx)");

            Awaitility.await().until(() -> endpoint.closed.get() == 1);
        }
    }

    @Test
    void switchingProtocolsIsNotASuccess() throws Exception {
        var upgrade = "HTTP/1.1 101 Switching\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n";
        try (var endpoint = new RawEndpoint(RawEndpoint.always(upgrade))) {
            assertThat(post(endpoint.uri("/"))).succeedsWithin(LONG).isEqualTo(101);

            Awaitility.await().until(() -> endpoint.closed.get() == 1);
        }
    }

    /** Runs with the client's clock fixed at 2026-05-04T03:02:01.250Z. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            429 | 120                           |                               | 120
            503 | 0                             |                               | 1
            429 | 99999999999999999999999       |                               | 3600
            429 | Mon, 04 May 2026 03:04:01 GMT |                               | 120
            503 | Sun, 03 May 2026 10:00:30 GMT | Sun, 03 May 2026 10:00:00 GMT | 30
            429 | Sun, 03 May 2026 10:00:30 GMT |                               | 1
            429 | soon                          |                               |
            429 | -5                            |                               |
            500 | 120                           |                               |
            """)
    void retryAfterIsParsedAndClamped(int status, String retryAfter, String date, Long seconds) throws Exception {
        try (var endpoint = new RawEndpoint(RawEndpoint.always("HTTP/1.1 " + status + " Later\r\nRetry-After: "
                + retryAfter + (date == null ? "" : "\r\nDate: " + date) + "\r\nContent-Length: 0\r\n\r\n"))) {
            assertThat(CLIENT.post("a", endpoint.uri("/"), PushTestData.request(), LONG)
                            .join())
                    .isEqualTo(new PushResponse(
                            status, Optional.ofNullable(seconds).map(Duration::ofSeconds)));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shop.test   | /订单?名=值   | shop.test          | /%E8%AE%A2%E5%8D%95?%E5%90%8D=%E5%80%BC
            shop.test   | /é%2F😀       | shop.test          | /%C3%A9%2F%F0%9F%98%80
            shop.test   | //other.test/ | shop.test          | //other.test/
            bücher.test | /             | xn--bcher-kva.test | /
            my_service  | ?a=b          | my_service         | /?a=b
            """)
    void urlsAreSentInAscii(String host, String path, String sentHost, String sentPath) throws Exception {
        try (var endpoint = new RawEndpoint(RawEndpoint.always("HTTP/1.1 204 No Content\r\n\r\n"))) {
            var port = ":" + endpoint.uri("/").getPort();

            assertThat(post(URI.create("http://" + host + port + path)).join()).isEqualTo(204);

            assertThat(endpoint.requests.take())
                    .startsWith("POST " + sentPath + " HTTP/1.1\r\n")
                    .contains("\r\nHost: " + sentHost + port + "\r\n");
        }
    }

    @Test
    void redirectsAreNotFollowedAndCookiesAreNotStored() throws Exception {
        try (var other = new RawEndpoint(RawEndpoint.always("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"));
                var endpoint = new RawEndpoint(RawEndpoint.always("HTTP/1.1 307 Elsewhere\r\nLocation: "
                        + other.uri("/") + "\r\nSet-Cookie: a=b\r\nContent-Length: 0\r\n\r\n"))) {
            assertThat(post(endpoint.uri("/")).join()).isEqualTo(307);
            assertThat(post(endpoint.uri("/")).join()).isEqualTo(307);

            assertThat(endpoint.requests).hasSize(2).noneMatch(request -> request.contains("Cookie"));
            assertThat(other.connections).hasValue(0);
        }
    }

    @Test
    void statusIsReturnedDespiteEndlessOrStalledBody() throws Exception {
        try (var endless = new RawEndpoint((request, out) -> {
                    out.write("HTTP/1.1 200 OK\r\nContent-Length: 1000000000\r\n\r\n".getBytes(ISO_8859_1));
                    while (true) {
                        out.write(new byte[8192]); // Keep writing until the client disconnects.
                    }
                });
                var stalled = new RawEndpoint(RawEndpoint.always("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nab"))) {
            assertThat(post(endless.uri("/")).join()).isEqualTo(200);
            assertThat(post("a", stalled.uri("/"), Duration.ofMillis(500)).join())
                    .isEqualTo(200);
        }
    }

    @Test
    void unresponsiveEndpointTimesOut() throws Exception {
        try (var silent = new RawEndpoint((request, out) -> {})) {
            assertThatThrownBy(() ->
                            post("a", silent.uri("/"), Duration.ofMillis(300)).join())
                    .hasCauseInstanceOf(TimeoutException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SSH-2.0-x\r\n\r\n", "HTTP/1.1 200 OK\r\nX: 20000\r\n\r\n"})
    void invalidResponseOrOversizedHeadersFailRequest(String response) throws Exception {
        try (var endpoint = new RawEndpoint(RawEndpoint.always(response.replace("20000", "x".repeat(20_000))))) {
            assertThatThrownBy(() -> post(endpoint.uri("/")).join()).isNotNull();
        }
    }

    @Test
    void forbiddenHostIsNeverConnectedTo() throws Exception {
        try (var endpoint = new RawEndpoint(RawEndpoint.always("HTTP/1.1 200 OK\r\n\r\n"));
                var client = new PushClient(
                        2,
                        new PushSettings(new IpNetworkSet(List.of()), Optional.empty()),
                        address -> false,
                        InstantSource.system())) {
            for (var host : List.of("127.0.0.1", "localhost", "[::ffff:127.0.0.1]")) {
                var uri = URI.create(endpoint.uri("/").toString().replace("127.0.0.1", host));

                // Post twice, to check that a rejection does not block the next request.
                for (var i = 0; i < 2; i++) {
                    assertThatThrownBy(() -> client.post("a", uri, PushTestData.request(), LONG)
                                    .join())
                            .hasCauseInstanceOf(EndpointGuard.ForbiddenAddressException.class);
                }
            }
            assertThat(endpoint.connections).hasValue(0);
        }
    }

    @Test
    void slowSubscriptionDoesNotDelayOthersOnSameHost() throws Exception {
        var over = new CountDownLatch(1);
        try (var endpoint = new RawEndpoint((request, out) -> {
            if (request.startsWith("POST /slow")) {
                await(over);
            }
            out.write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(ISO_8859_1));
        })) {
            var slow = List.of(post("a", endpoint.uri("/slow"), LONG), post("a", endpoint.uri("/slow"), LONG));

            assertThat(post("b", endpoint.uri("/quick"), LONG).join()).isEqualTo(200);

            assertThat(slow).noneMatch(CompletableFuture::isDone);
            over.countDown();
            assertThat(slow).allMatch(answer -> answer.join() == 200);
        }
    }

    private static void await(CountDownLatch latch) throws IOException {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    private static CompletableFuture<Integer> post(URI endpoint) {
        return post("a", endpoint, LONG);
    }

    private static CompletableFuture<Integer> post(String line, URI endpoint, Duration timeout) {
        return CLIENT.post(line, endpoint, PushTestData.request(), timeout).thenApply(PushResponse::status);
    }
}
