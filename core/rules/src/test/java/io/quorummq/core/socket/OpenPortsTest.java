/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.socket;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OpenPortsTest {
    private static final String ENDPOINT = "http://127.0.0.1:7070";

    @TempDir
    Path directory;

    @BeforeEach
    void announce() throws IOException {
        OpenPorts.announce(file(), List.of(URI.create(ENDPOINT)));
    }

    private Path file() {
        return directory.resolve("open-ports");
    }

    private SocketOwners.Listener listener(String host, int port) throws IOException {
        return OpenPorts.requireListener(List.of(file()), new InetSocketAddress(host, port));
    }

    @Test
    void trustsOnlyTheAnnouncedEndpointUntilTheNodeStops() throws IOException {
        var listener = listener("127.0.0.1", 7070);
        listener.requireUnchanged();
        assertThatThrownBy(() -> listener("127.0.0.1", 7071)).isInstanceOf(ConnectException.class);
        assertThatThrownBy(() -> listener("127.0.0.2", 7070)).isInstanceOf(ConnectException.class);

        Files.delete(file());

        assertThatThrownBy(listener::requireUnchanged).isInstanceOf(ConnectException.class);
        assertThatThrownBy(() -> listener("127.0.0.1", 7070)).isInstanceOf(ConnectException.class);
    }

    @Test
    void fileOfACrashedNodeIsNotTrustedAlthoughItsProcessIdIsInUse() throws IOException {
        Files.write(file(), List.of(ProcessHandle.current().pid() + " 2001-01-01T00:00:00Z", ENDPOINT));

        assertThatThrownBy(() -> listener("127.0.0.1", 7070)).isInstanceOf(ConnectException.class);
    }
}
