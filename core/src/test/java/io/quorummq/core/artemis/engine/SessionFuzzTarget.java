/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.file.FileTrees;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.testing.FuzzTarget;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/** Sends an input after a login. The engine must end the connection when the client does, and keep serving others. */
public abstract class SessionFuzzTarget extends FuzzTarget {
    /** The queues and messages that the inputs create would slow the engine down. */
    private static final int INPUTS_PER_ENGINE = 5_000;

    private @Nullable Path home;
    private @Nullable TestEngine engine;
    private int inputs;

    /** Returns the bytes of a valid login. */
    public abstract String login();

    /** Returns the first byte of the response to that login. */
    public abstract int acceptance();

    @Override
    protected void check(byte[] input) throws IOException {
        if (engine == null || ++inputs % INPUTS_PER_ENGINE == 0) {
            stopEngine();
            home = Files.createTempDirectory("fuzzed");
            engine = TestEngine.withLimits(home);
        }
        try (var client = new GatewayClient(engine.port())) {
            var socket = client.write(login()).socket();
            assertThat(socket.getInputStream().read()).isEqualTo(acceptance());
            try {
                socket.getOutputStream().write(input);
                socket.shutdownOutput();
                socket.getInputStream().readAllBytes();
            } catch (SocketException reset) {
                // The engine has rejected the input without reading all of it.
            }
        }
        var running = engine;
        await().pollInterval(Duration.ofMillis(1))
                .pollInSameThread()
                .atMost(Duration.ofSeconds(30))
                .until(() -> running.used(ResourceLimit.CONNECTIONS) + running.used(ResourceLimit.SESSIONS) == 0);
    }

    @AfterEach
    public void stopEngine() throws IOException {
        if (engine != null && home != null) {
            engine.close();
            FileTrees.delete(home);
        }
    }
}
