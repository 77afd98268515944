/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ProcessSignalTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void processIsStoppedAndResumed() throws IOException {
        var process = new ProcessBuilder("sleep", "600").start();
        try {
            ProcessSignal.STOP.sendTo(process.pid());
            await().atMost(PATIENCE).until(() -> isStopped(process));

            ProcessSignal.CONT.sendTo(process.pid());
            await().atMost(PATIENCE).until(() -> !isStopped(process));
        } finally {
            process.destroyForcibly();
        }
    }

    private static boolean isStopped(Process process) throws IOException {
        return Files.readString(Path.of("/proc/" + process.pid() + "/stat")).contains(") T ");
    }
}
