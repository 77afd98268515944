/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An example of the manual that runs in the background while a test types its input and reads its output. */
final class RunningExample implements AutoCloseable {
    private final String command;
    private final Duration timeout;
    private final Path log;
    private final Process process;

    RunningExample(ProcessBuilder builder, Path scratch, Duration timeout) throws IOException {
        this.command = String.join(" ", builder.command());
        this.timeout = timeout;
        log = Files.createTempFile(scratch, "example", ".log");
        process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    void type(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    /** Waits until the program has printed all of these lines, and fails at once if it exits. */
    void awaitLines(String... expected) {
        await().atMost(timeout)
                .pollDelay(Duration.ZERO)
                .failFast(() -> assertThat(process.isAlive())
                        .as("%s is running: %s", command, lines(""))
                        .isTrue())
                .untilAsserted(() -> assertThat(lines("")).as(command).contains(expected));
    }

    List<String> lines(String prefix) throws IOException {
        return new String(Files.readAllBytes(log), UTF_8)
                .lines()
                .filter(line -> line.startsWith(prefix))
                .toList();
    }

    /** Ends the input, after which the program must exit successfully. */
    void finish() throws IOException, InterruptedException {
        process.getOutputStream().close();
        assertThat(process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS))
                .as("%s has exited", command)
                .isTrue();
        assertThat(process.exitValue()).as("%s: %s", command, lines("")).isZero();
    }

    /** Also kills the children, because Maven runs an application in one, which would consume later messages. */
    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
