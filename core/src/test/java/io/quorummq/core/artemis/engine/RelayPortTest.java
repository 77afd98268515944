/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static io.quorummq.core.artemis.engine.GatewayCluster.HOST;
import static io.quorummq.core.artemis.engine.GatewayCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.gateway.RelaySettings;
import io.quorummq.core.artemis.gateway.Route;
import io.quorummq.core.memory.MemoryBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the relay port of a cluster without node certificates, which only the secret cluster id protects. */
final class RelayPortTest {
    private GatewayCluster cluster;
    private int port;

    @BeforeEach
    void start(@TempDir Path home) throws Exception {
        cluster = new GatewayCluster(home);
        port = cluster.leader().relayPort().orElseThrow();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static String header(int version, UUID clusterId, int length, String body) throws Exception {
        var proof =
                MessageDigest.getInstance("SHA-256").digest(("relay " + clusterId).getBytes(StandardCharsets.UTF_8));
        var rest = ByteBuffer.allocate(37).put((byte) version).put(proof).putInt(length);
        return "QMQR" + new String(rest.array(), StandardCharsets.ISO_8859_1) + body;
    }

    private static String body(String shard) {
        return text("n2") + text(shard) + text("all") + "\1" + text("192.0.2.7:1") + text("192.0.2.1:2") + text("")
                + "\0";
    }

    private static String text(String value) {
        return "\0" + (char) value.length() + value;
    }

    private String responseTo(String request) throws IOException {
        try (var client = new GatewayClient(port).write(request)) {
            return client.read();
        }
    }

    @Test
    void headerMustComeFromAMemberAndBeWellFormed() throws Exception {
        var id = cluster.id();
        var body = body("");
        cluster.leader().route(Route.CLOSED);

        assertThat(responseTo(header(1, id, body.length(), body)))
                .as("valid, but not the leader")
                .isEqualTo("L");
        assertThat(responseTo(header(1, id, body.length() + 3, body + "new")))
                .as("appended field")
                .isEqualTo("L");
        assertThat(responseTo(header(1, UUID.randomUUID(), body.length(), body)))
                .as("forged")
                .isEqualTo("M");
        assertThat(List.of(
                        header(2, id, body.length(), body),
                        header(1, id, 65_537, ""),
                        header(1, id, -1, ""),
                        header(1, id, 5, body),
                        header(1, id, body("s2").length(), body("s2")),
                        GatewayClient.CONNECT))
                .allSatisfy(request -> assertThat(responseTo(request)).isEqualTo("V"));
    }

    @Test
    void silentSocketsAreLimitedInNumberAndTimeAndDoNotLockOutMembers() throws Exception {
        var gateway = cluster.gateway(new MemoryBudget(1_000_000), "");
        gateway.openRelayPort(new RelaySettings("n3", cluster.id(), HOST, 0, null));
        var small = gateway.relayPort().orElseThrow();
        var silent = new ArrayList<GatewayClient>();
        for (var i = 0; i < 5; i++) {
            silent.add(new GatewayClient(small));
        }
        until(() -> gateway.droppedConnections() == 3);
        assertThat(TestEngine.now(cluster.follower().probe(HOST, small))).isEmpty();

        cluster.advance(Duration.ofSeconds(10));

        for (var client : silent) {
            client.requireClosed();
            client.close();
        }
    }

    @Test
    void relayPortWithoutTlsStaysOnLoopback() throws Exception {
        var gateway = cluster.gateway(new MemoryBudget(1L << 30), "");

        gateway.openRelayPort(new RelaySettings("n3", cluster.id(), "0.0.0.0", port, null));

        assertThat(gateway.relayPort()).isEmpty();
        assertThat(gateway.relayProblem().orElseThrow()).contains("requires node certificates");
        assertThat(TestEngine.now(gateway.probe("0.0.0.0", port)).orElseThrow()).contains("requires node certificates");
    }

    @Test
    void probeReportsAClosedPort() {
        assertThat(TestEngine.now(cluster.follower().probe(HOST, FreePort.next()))
                        .orElseThrow())
                .containsIgnoringCase("connection refused");
    }
}
