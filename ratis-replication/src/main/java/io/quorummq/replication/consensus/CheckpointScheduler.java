/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.BackgroundTasks;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests a checkpoint, which makes the replicated files durable so that the Raft log can be purged, when enough data
 * has been logged or enough time has passed since the last one.
 */
final class CheckpointScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointScheduler.class);

    private final String shard;
    private final RaftSettings settings;
    private final StateCheckpoints checkpoints;
    private final GroupClient client;
    private final LongSupplier nanoTicker;
    private volatile long lastNanos;
    private volatile long lastEntries;

    CheckpointScheduler(
            String shard,
            RaftSettings settings,
            StateCheckpoints checkpoints,
            GroupClient client,
            LongSupplier nanoTicker) {
        this.shard = shard;
        this.settings = settings;
        this.checkpoints = checkpoints;
        this.client = client;
        this.nanoTicker = nanoTicker;
        lastNanos = nanoTicker.getAsLong();
    }

    void requestIfDue() {
        if (isDue()) {
            request();
        }
    }

    private boolean isDue() {
        if (checkpoints.isWaiting() || checkpoints.bytesSince() >= settings.checkpointLogBytes()) {
            return true;
        }
        return checkpoints.entriesApplied() > lastEntries
                && nanoTicker.getAsLong() - lastNanos
                        >= settings.checkpointInterval().toNanos();
    }

    /** Defers the request to the next {@link #requestIfDue}. This is for callers that hold the Ratis lock. */
    void requestDeferred() {
        checkpoints.request();
    }

    /**
     * Starts a checkpoint soon, unless one is running. This waits for a Ratis thread that needs the Ratis lock, so the
     * caller must not hold that lock.
     */
    void request() {
        if (!checkpoints.request()) {
            return;
        }
        lastNanos = nanoTicker.getAsLong();
        lastEntries = checkpoints.entriesApplied();
        BackgroundTasks.whenDone(client.takeSnapshot(), (reply, failure) -> {
            if (failure != null || !reply.isSuccess()) {
                LOG.warn(
                        "Shard {}: failed to start a checkpoint, will retry: {}",
                        shard,
                        failure == null ? reply.getException() : failure);
            }
        });
    }
}
