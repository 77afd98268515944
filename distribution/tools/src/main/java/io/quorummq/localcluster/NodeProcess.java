/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/** Controls the process of a test cluster's node or of one of its CLI commands. */
public final class NodeProcess {
    private final Process process;

    /** Wraps a process that has just been started. */
    public NodeProcess(Process process) {
        this.process = process;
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
}
