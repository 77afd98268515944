/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that clients that stall in the middle of a request or a response hold only a limited amount of memory. */
final class HttpMemoryTest {
    private static final String MEGABYTE = "1048576";

    private final CmqFixture fixture = new CmqFixture(Map.of(
            "max-body-memory-bytes",
            MEGABYTE,
            "max-response-memory-bytes",
            MEGABYTE,
            "request-timeout-seconds",
            "600"));
    private final CmqCaller cmq = fixture.caller();
    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        closeSockets();
        fixture.close();
    }

    @Test
    void oldestUnreadResponseIsDroppedToMakeRoomForNewOne() throws IOException {
        var body = "x".repeat(900_000);
        cmq.call("CreateQueue", "queueName", "orders", "maxMsgSize", MEGABYTE);
        for (var i = 0; i < 24; i++) {
            assertThat(cmq.call("SendMessage", "queueName", "orders", "msgBody", body))
                    .containsEntry("code", 0L);
        }
        var query = CmqCaller.encode(
                cmq.signed("GET", "/v2/index.php", "BatchReceiveMessage", "queueName", "orders", "numOfMsg", "12"));
        var request = "GET /v2/index.php?" + query + " HTTP/1.1\r\nConnection: close\r\nHost: "
                + fixture.server.endpoints().get(0).getAuthority() + "\r\n\r\n";

        var stalled = send(request);
        assertThat(stalled.getInputStream().read()).isEqualTo('H');
        var reading = send(request);

        assertThat(reading.getInputStream().readAllBytes().length).isGreaterThan(12 * body.length());
        assertThat(stalled.getInputStream().readAllBytes().length).isLessThan(12 * body.length());
    }

    @Test
    void connectionsAreClosedWhenLongHeadersExceedMemoryLimit() throws IOException {
        var name = "x".repeat(60_000);
        for (var i = 0; i < 20; i++) {
            send("GET /?" + name);
        }

        await().atMost(Duration.ofSeconds(30))
                .until(() -> sockets.stream().filter(HttpMemoryTest::isClosed).count() >= 10);
        assertThat(cmq.call("ListQueue")).containsEntry("code", 0L);

        closeSockets();
        await().atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .until(() ->
                        cmq.get("/v2/index.php", "ListQueue", "padding", name).containsKey("code"));
    }

    @Test
    void announcedBodiesTakeNoMemory() throws IOException {
        cmq.call("CreateQueue", "queueName", "orders", "maxMsgSize", MEGABYTE);
        var head = " HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\n";
        for (var i = 0; i < 16; i++) {
            send("POST /v2/index.php" + head);
            var status = send("POST /api/v1/queues/orders/messages" + head)
                    .getInputStream()
                    .readNBytes(12);
            assertThat(new String(status, ISO_8859_1)).isEqualTo("HTTP/1.1 401");
        }

        assertThat(cmq.call("SendMessage", "queueName", "orders", "msgBody", "x".repeat(100_000)))
                .containsEntry("code", 0L);
    }

    @Test
    void smallBodiesAreServedWhileStalledOnesFillTheMemory() throws IOException {
        cmq.call("CreateQueue", "queueName", "orders");
        fillBodyMemory();

        assertThat(cmq.call("SendMessage", "queueName", "orders", "msgBody", "hello"))
                .containsEntry("code", 0L);
    }

    @Test
    void clientThatIsStillSendingLearnsThatTheMemoryIsFull() {
        fillBodyMemory();

        for (var i = 0; i < 50; i++) {
            assertThat(cmq.call("ListQueue", "padding", "x".repeat(1_000_000))).containsEntry("code", 4480L);
        }
    }

    private void fillBodyMemory() {
        await().atMost(Duration.ofSeconds(30)).until(() -> {
            send("POST /v2/index.php HTTP/1.1\r\nHost: x\r\nContent-Length: 65536\r\n\r\n" + "x".repeat(65_535));
            return cmq.call("ListQueue", "padding", "x".repeat(60_000))
                    .get("code")
                    .equals(4480L);
        });
    }

    private Socket send(String bytes) throws IOException {
        var endpoint = fixture.server.endpoints().get(0);
        var socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout(30_000);
        socket.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()));
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
        return socket;
    }

    private static boolean isClosed(Socket socket) {
        try {
            socket.setSoTimeout(1);
            socket.getInputStream().readAllBytes();
            return true;
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }

    private void closeSockets() throws IOException {
        for (var socket : sockets) {
            socket.close();
        }
    }
}
