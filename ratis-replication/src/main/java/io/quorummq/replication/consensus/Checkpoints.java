/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.Unattended;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks for a checkpoint when enough was logged since the last one, or enough time went by. */
final class Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);

    private final String shard;
    private final RaftSettings settings;
    private final StateCheckpoints checkpoints;
    private final GroupClient client;
    private final LongSupplier nanoTicker;
    private volatile long lastNanos;
    private volatile long lastEntries;

    Checkpoints(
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

    /** Leaves it to the next {@link #requestIfDue}: for whoever holds the lock of Ratis. */
    void requestAtNextLook() {
        checkpoints.want();
    }

    /** Begins one soon, unless one is running. Waits for a thread of Ratis that needs its lock. */
    void request() {
        if (!checkpoints.want()) {
            return;
        }
        lastNanos = nanoTicker.getAsLong();
        lastEntries = checkpoints.entriesApplied();
        Unattended.whenDone(client.takeSnapshot(), (reply, failure) -> {
            if (failure != null || !reply.isSuccess()) {
                LOG.warn(
                        "Shard {}: failed to start a checkpoint, will retry: {}",
                        shard,
                        failure == null ? reply.getException() : failure);
            }
        });
    }
}
