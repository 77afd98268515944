/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ConnectProbeTest {

    @Test
    void portWhoseProcessDoesNotAcceptIsNotDropped() throws Exception {
        try (var port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            assertThat(isDropped(port)).isFalse();
        }
    }

    @Test
    void refusalIsNotADrop() throws Exception {
        var port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        port.close();

        assertThat(isDropped(port)).isFalse();
    }

    /** Linux drops the packets for a port whose backlog is full. */
    @Test
    void unansweredAttemptsAreADrop() throws Exception {
        try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var first = new Socket(port.getInetAddress(), port.getLocalPort());
                var second = new Socket(port.getInetAddress(), port.getLocalPort())) {
            assertThat(first.isConnected() && second.isConnected()).isTrue();

            assertThat(isDropped(port)).isTrue();
        }
    }

    private static boolean isDropped(ServerSocket port) {
        return ConnectProbe.isDropped(
                        new NodeAddress(port.getInetAddress().getHostAddress(), port.getLocalPort()),
                        Duration.ofMillis(200))
                .join();
    }
}
