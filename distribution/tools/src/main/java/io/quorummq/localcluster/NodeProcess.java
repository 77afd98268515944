/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Controls the process of a test cluster's node or of one of its CLI commands. */
public final class NodeProcess {
    private static final int REPORT_LENGTH_MAX = 10_000;

    private final Process process;
    private volatile boolean isPaused;

    /** Wraps a process that has just been started. */
    public NodeProcess(Process process) {
        this.process = process;
    }

    /** Returns the first violation of the lock order that a node has logged, with the beginning of its stack trace. */
    public static Optional<String> lockOrderViolation(String output) {
        var start = output.indexOf("Lock order violated");
        return start < 0
                ? Optional.empty()
                : Optional.of(output.substring(start, Math.min(output.length(), start + REPORT_LENGTH_MAX)));
    }

    /** Kills the process and its descendants like {@code kill -9}, and waits until it has exited. */
    public void kill() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }

    /** Asks the process to stop, like {@code kill}, without waiting. */
    public void terminate() {
        process.destroy();
    }

    /** Suspends the process without warning, while time continues to pass. */
    public void pause() throws IOException {
        signal("STOP");
        isPaused = true;
    }

    /** Resumes the process after a pause. */
    public void resume() throws IOException {
        signal("CONT");
        isPaused = false;
    }

    private void signal(String name) throws IOException {
        SystemCommand.run("sh", "-c", "kill -" + name + " " + pid());
    }

    boolean isPaused() {
        return isPaused;
    }

    /**
     * Waits for the process to exit and returns its exit code, or empty if it is still running after the given time.
     */
    public OptionalInt awaitExit(Duration max) throws InterruptedException {
        process.waitFor(max.toMillis(), TimeUnit.MILLISECONDS);
        return exitCode();
    }

    /** Returns whether the process is running or paused. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Returns the exit code, or empty while the process is running. */
    public OptionalInt exitCode() {
        return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    /** Returns the ID of the process. */
    public long pid() {
        return process.pid();
    }

    /** Returns the IDs of the process and all its descendants. */
    Stream<Long> pids() {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .map(ProcessHandle::pid);
    }
}
