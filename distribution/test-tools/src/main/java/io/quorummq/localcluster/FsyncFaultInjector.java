/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Injects fsync faults into a running node: it can delay fsync calls, make one fail, or cut the power right after the
 * node has voted. The process checks for control files on each call.
 */
public final class FsyncFaultInjector {
    private final FaultLibrary library;
    private final Path data;
    private final Path orders;

    /**
     * Creates the controls for the files under a node's data directory. The control files and the library are placed in
     * {@code directory}, which is created.
     */
    FsyncFaultInjector(Path directory, Path data) throws IOException {
        this.data = data.toRealPath();
        this.orders = Files.createDirectories(directory).toRealPath();
        this.library = FaultLibrary.compile(orders);
    }

    /** Returns why this machine cannot inject these faults, or empty if it can. */
    static Optional<String> missing() {
        return FaultLibrary.missing();
    }

    /** Returns the environment variables that preload the library into a process. */
    Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD", library.file().toString(),
                "TORTURE_DATA", data.toString(),
                "TORTURE_ORDERS", orders.toString());
    }

    /** Makes each subsequent fsync take longer by the given time. */
    public void slow(Duration more) throws IOException {
        writeControlFile("delay", Long.toString(NANOSECONDS.toMicros(more.toNanos())));
    }

    /** Makes the next fsync of the Raft log, and only that one, fail with a disk error. */
    public void failOnce() throws IOException {
        writeControlFile("fail", "");
    }

    /** Returns whether a requested fsync failure is still pending. */
    public boolean isFailurePending() {
        return Files.exists(orders.resolve("fail"));
    }

    /**
     * Cuts the power to the node's disk once, the given time after its vote next changes. The node must have a
     * dedicated disk.
     */
    public void cutPowerAfterVote(Duration later) throws IOException {
        writeControlFile("cut", Long.toString(NANOSECONDS.toMicros(later.toNanos())));
    }

    /** Returns whether a requested power cut is still pending. */
    public boolean isPowerCutPending() {
        return Files.exists(orders.resolve("cut"));
    }

    /** Removes all injected faults. */
    public void clearFaults() throws IOException {
        Files.deleteIfExists(orders.resolve("cut"));
        Files.deleteIfExists(orders.resolve("delay"));
        Files.deleteIfExists(orders.resolve("fail"));
    }

    private void writeControlFile(String name, String content) throws IOException {
        var next = orders.resolve(name + ".next");
        Files.writeString(next, content);
        Files.move(next, orders.resolve(name), ATOMIC_MOVE);
    }
}
