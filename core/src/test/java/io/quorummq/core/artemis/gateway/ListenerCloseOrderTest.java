/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.GatewayCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests that the listening socket of a killed node closes before its connections, so that a disconnected client cannot
 * reconnect to it.
 */
@Isolated("compares descriptors, which others open and close")
@EnabledOnOs(OS.LINUX)
class ListenerCloseOrderTest {
    private static final String LISTENING = "0A";
    private static final String ESTABLISHED = "01";

    @Test
    void listenerHasHigherDescriptorThanItsConnectionsEachTimeItOpens(@TempDir Path home) throws Exception {
        try (var cluster = new GatewayCluster(home)) {
            var gateway = cluster.follower();
            var port = gateway.port("all").orElseThrow();
            for (var i = 0; i < 2; i++) {
                gateway.route(Route.CLOSED);
                Awaitility.await().until(() -> descriptors(port).isEmpty());
                gateway.route(Route.HOLD);
                try (var client = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    assertThat(client.isConnected()).isTrue();
                    Awaitility.await().until(() -> descriptors(port).containsKey(ESTABLISHED));

                    var descriptors = descriptors(port);

                    assertThat(descriptors.get(LISTENING)).isGreaterThan(descriptors.get(ESTABLISHED));
                }
            }
        }
    }

    /** Returns the file descriptors of this process's sockets on a local port, keyed by socket state. */
    private static Map<String, Integer> descriptors(int port) throws IOException {
        var states = new HashMap<String, String>();
        for (var table : new String[] {"tcp", "tcp6"}) {
            for (var line : Files.readAllLines(Path.of("/proc/self/net", table))) {
                var words = line.strip().split("\\s+", -1);
                if (words[1].endsWith(":%04X".formatted(port))) {
                    states.put("socket:[" + words[9] + "]", words[3]);
                }
            }
        }
        var found = new HashMap<String, Integer>();
        try (var files = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (var file : files) {
                var state = states.get(target(file));
                if (state != null) {
                    found.put(state, Integer.valueOf(file.getFileName().toString()));
                }
            }
        }
        return found;
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException closedMeanwhile) {
            return "";
        }
    }
}
