/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.backup;

import io.quorummq.replication.backup.WriteGuard;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Tracks whether this node is writing a backup, and whether that backup has stalled. A write to storage that hangs
 * cannot be canceled, so the rest of the cluster must stop waiting for it.
 */
public final class BackupProgress {
    private static final Duration IDLE_MAX = Duration.ofMinutes(15);

    private final LongSupplier nanoTicker;
    private volatile boolean isRunning;
    private volatile long lastWriteNanos;

    public BackupProgress(LongSupplier nanoTicker) {
        this.nanoTicker = nanoTicker;
    }

    /** Records the start of a backup. Returns false, and changes nothing, if one is already running. */
    synchronized boolean tryBegin() {
        if (isRunning) {
            return false;
        }
        lastWriteNanos = nanoTicker.getAsLong();
        isRunning = true;
        return true;
    }

    /** Returns a guard that also records each write as progress. */
    WriteGuard tracking(WriteGuard guard) {
        return bytes -> {
            guard.beforeWrite(bytes);
            lastWriteNanos = nanoTicker.getAsLong();
        };
    }

    void end() {
        isRunning = false;
    }

    /** Returns whether a backup is running, even a stalled one. */
    public boolean isRunning() {
        return isRunning;
    }

    /** Returns whether a backup is running and has not stalled. */
    public boolean isAdvancing() {
        return isRunning && !isIdle();
    }

    /** Returns a warning while the backup is stalled. */
    public Optional<String> problem() {
        return isRunning && isIdle()
                ? Optional.of("the running backup has written nothing for " + IDLE_MAX.toMinutes()
                        + " min, so replica moves and splits no longer wait for it; check its storage")
                : Optional.empty();
    }

    private boolean isIdle() {
        return nanoTicker.getAsLong() - lastWriteNanos >= IDLE_MAX.toNanos();
    }
}
