/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.credential.FailedLoginPacer;
import io.quorummq.core.credential.SignatureMethod;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TCP frames that no published SDK sends. {@code PublishedSdksIT} covers the rest. */
final class TcpFramesTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String HEARTBEAT = "0801109008";

    /** A receive from queue q that waits for 30 s. */
    private static final String PULL = "080110ff07d20c050a0171101e";

    /** A send of the body x to queue q. */
    private static final String SEND = "080210fd07c20c060a0171120178";

    @AutoClose
    private final CmqFixture fixture = new CmqFixture();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0000ffffff7f",
                "000000001000",
                "000001000000",
                "0001070000000a",
                "0000080000000a7f",
                "000007000000ff"
            })
    void invalidFrameClosesConnection(String bytes) throws IOException {
        try (var socket = connect()) {
            socket.getOutputStream().write(HEX.parseHex(bytes));
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void requestWithoutLoginIsRejected() throws IOException {
        for (var first : Map.of(PULL, "not authenticated", auth("wrong"), "authentication failed")
                .entrySet()) {
            try (var socket = connect()) {
                send(socket, first.getKey());
                assertThat(readResponse(socket)).contains(first.getValue());
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    @Test
    void repeatedFailedLoginsAreAnsweredLateOverTcpAndHttp() throws IOException {
        for (var i = 0; i < FailedLoginPacer.PROMPT_FAILURES_MAX; i++) {
            fixture.caller().call("ListQueue", "SecretId", "AKIDunknown");
        }
        try (var socket = connect()) {
            var start = System.nanoTime();
            var overHttp = fixture.caller()
                    .callAsync("ListQueue", "SecretId", "AKIDunknown")
                    .thenApply(response -> Duration.ofNanos(System.nanoTime() - start));
            send(socket, auth("wrong"));

            assertThat(readResponse(socket)).contains("authentication failed");
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(FailedLoginPacer.DELAY);
            assertThat(overHttp.join()).isGreaterThanOrEqualTo(FailedLoginPacer.DELAY);
            assertThat(fixture.caller().call("ListQueue")).containsEntry("code", 0L);
        }
    }

    @Test
    void requestsAboveInFlightLimitAllReceiveResponses() throws IOException {
        fixture.caller().call("CreateQueue", "queueName", "q");
        try (var socket = loggedIn(connect())) {
            for (var i = 0; i < 1500; i++) {
                send(socket, PULL);
            }
            await().until(() -> waiting() > 1000);
            assertThat(waiting()).isLessThan(1100);
            fixture.caller().call("DeleteQueue", "queueName", "q");
            for (var i = 0; i < 1500; i++) {
                assertThat(readResponse(socket)).containsAnyOf("10200", "10100");
            }
        }
    }

    @Test
    void unreadResponsesLeaveTheMemoryForRequestsToOthers() throws IOException {
        var megabyte = 1 << 20;
        try (var small = new CmqFixture(Map.of(
                        "max-body-memory-bytes", "" + megabyte, "max-response-memory-bytes", "" + 64 * megabyte));
                var stalled = loggedIn(connect(small));
                var producer = loggedIn(connect(small))) {
            small.server.bindTo(small.registry);
            var unsent = small.registry.get("quorummq.cmq.unsent.bytes").gauge();
            small.caller().call("CreateQueue", "queueName", "q", "maxMsgSize", "" + megabyte);
            for (var i = 0; i < 16; i++) {
                send(stalled, PULL);
            }
            await().until(() -> small.registry
                            .get("quorummq.cmq.long.polls.waiting")
                            .gauge()
                            .value()
                    == 16);
            for (var i = 0; i < 16; i++) {
                small.caller().call("SendMessage", "queueName", "q", "msgBody", "x".repeat(800_000));
            }
            await().until(() -> unsent.value() > megabyte);

            send(producer, "080210fd07c20c86400a0171128040" + "78".repeat(8192));

            readResponse(producer);
            assertThat(small.caller().call("ReceiveMessage", "queueName", "q"))
                    .containsEntry("msgBody", "x".repeat(8192));
            stalled.getInputStream().close();
            await().until(() -> unsent.value() == 0);
        }
    }

    @Test
    void sendReachesAQueueWithAnExtendedName() throws IOException {
        fixture.caller().call("CreateQueue", "queueName", "a.é");
        try (var socket = loggedIn(connect())) {
            send(socket, "080210fd07c20c090a04" + "612ec3a9" + "120178");
            readResponse(socket);
        }

        assertThat(fixture.caller().call("ReceiveMessage", "queueName", "a.é")).containsEntry("msgBody", "x");
    }

    @Test
    void longPollsEndWhenConnectionCloses() throws IOException {
        fixture.caller().call("CreateQueue", "queueName", "q");
        try (var socket = loggedIn(connect())) {
            send(socket, PULL);
            send(socket, PULL);
            send(socket, HEARTBEAT);
            readResponse(socket);
            assertThat(waiting()).isEqualTo(2);
        }
        await().until(() -> waiting() == 0);
    }

    @Test
    void stoppingNodeCompletesInFlightRequestsAndStartsNoNewOnes() throws IOException {
        fixture.caller().call("CreateQueue", "queueName", "q");
        var queue = fixture.broker.queues().get(0);
        var durable = new CompletableFuture<Void>();
        fixture.broker.sendsWaitFor(durable);
        try (var socket = loggedIn(connect())) {
            send(socket, SEND);
            await().until(() -> fixture.broker.counts(queue).active() == 1);
            var stopped = CompletableFuture.runAsync(fixture.server::close);
            await().until(fixture.requests.inFlight()::isDraining);

            send(socket, SEND);
            socket.setSoTimeout(300);
            assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
            socket.setSoTimeout(20_000);
            durable.complete(null);

            assertThat(readResponse(socket)).startsWith("\10\2").contains("\30\0");
            stopped.join();
            assertThat(fixture.broker.counts(queue).active()).isEqualTo(1);
        }
    }

    @Test
    void routeUsesDedicatedTcpPortWhenConfigured() throws IOException {
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        try (var own = new CmqFixture(Map.of("tcp-port", Integer.toString(port)));
                var socket = loggedIn(new Socket("127.0.0.1", port))) {
            own.caller().call("CreateQueue", "queueName", "q");
            own.caller().call("SendMessage", "queueName", "q", "msgBody", "hello");
            assertThat(own.caller().call("QueryQueueRoute", "queueName", "q"))
                    .containsEntry("addr", List.of("127.0.0.1:" + port));
            send(socket, PULL);
            assertThat(readResponse(socket)).contains("hello");
        }
    }

    private double waiting() {
        return fixture.registry.get("quorummq.cmq.long.polls.waiting").gauge().value();
    }

    private Socket connect() throws IOException {
        return connect(fixture);
    }

    private static Socket connect(CmqFixture fixture) throws IOException {
        var socket = new Socket("127.0.0.1", fixture.server.endpoints().get(0).getPort());
        socket.setSoTimeout(20_000);
        return socket;
    }

    private static Socket loggedIn(Socket socket) throws IOException {
        send(socket, auth(CmqFixture.CREDENTIAL.secretKey()));
        assertThat(readResponse(socket)).endsWith("\30\0");
        return socket;
    }

    private static String auth(String key) {
        var id = CmqFixture.CREDENTIAL.secretId();
        var signature = Base64.getEncoder().encode(SignatureMethod.HMAC_SHA1.mac(key.getBytes(UTF_8), id));
        return "080110fc07" + field("ba0c", HEX.parseHex(field("0a", id.getBytes(UTF_8)) + field("12", signature)));
    }

    private static String field(String key, byte[] value) {
        return key + HEX.toHexDigits((byte) value.length) + HEX.formatHex(value);
    }

    private static void send(Socket socket, String message) throws IOException {
        socket.getOutputStream()
                .write(HEX.parseHex(
                        "0000" + HEX.toHexDigits(Integer.reverseBytes(6 + message.length() / 2)) + message));
    }

    private static String readResponse(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        in.readShort();
        return new String(in.readNBytes(Integer.reverseBytes(in.readInt()) - 6), StandardCharsets.ISO_8859_1);
    }
}
