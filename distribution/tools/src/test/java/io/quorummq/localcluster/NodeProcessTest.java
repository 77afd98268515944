/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests process control with a shell in place of a node. The shell exits with code 3 when it is asked to stop. */
final class NodeProcessTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final NodeProcess process = started("trap 'exit 3' TERM; while :; do sleep 0.05; done");

    @AfterEach
    void end() {
        process.kill();
    }

    private static NodeProcess started(String script) {
        try {
            return new NodeProcess(new ProcessBuilder("sh", "-c", script).start());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void terminatedProcessExitsGracefully() throws Exception {
        assertThat(process.awaitExit(Duration.ofMillis(200))).isEmpty();
        assertThat(process.exitCode()).isEmpty();

        process.terminate();

        assertThat(process.awaitExit(PATIENCE)).hasValue(3);
        assertThat(process.exitCode()).hasValue(3);
        assertThat(process.isAlive()).isFalse();
    }

    @Test
    void killEndsProcessAndItsDescendants() {
        await().atMost(PATIENCE).until(() -> descendants().findAny().isPresent());
        var all = descendants().map(ProcessHandle::pid).toList();

        process.kill();

        assertThat(process.isAlive()).isFalse();
        await().atMost(PATIENCE)
                .until(() -> all.stream().noneMatch(pid -> ProcessHandle.of(pid).isPresent()));
    }

    private Stream<ProcessHandle> descendants() {
        return ProcessHandle.of(process.pid()).orElseThrow().descendants();
    }
}
