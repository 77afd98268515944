/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.snapshot.DiskSpace;
import io.quorummq.replication.state.Replica;
import io.quorummq.replication.state.ReplicatedState;
import io.quorummq.replication.store.Store;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests a checkpoint, which makes the replicated files durable so that the Raft log can be purged, when enough data
 * has been logged or enough time has passed since the last one. Only a checkpoint gives the space of the log and
 * of deleted files back, so it comes sooner when that space is needed or the shard has become quiet.
 */
final class CheckpointScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointScheduler.class);

    private static final Duration SAMPLE_PERIOD = Duration.ofSeconds(1);
    private static final long QUIET_BYTES_MAX = 256 << 10;

    private final String shard;
    private final RaftSettings settings;
    private final StateCheckpoints checkpoints;
    private final GroupClient client;
    private final LongSupplier nanoTicker;
    private final DiskSpace space;
    private final ReplicatedState state;
    private long sampledNanos;
    private long sampledBytes;
    private volatile long lastNanos;
    private volatile long lastEntries;

    CheckpointScheduler(
            String shard,
            RaftSettings settings,
            StateCheckpoints checkpoints,
            GroupClient client,
            DiskSpace space,
            ReplicatedState state,
            LongSupplier nanoTicker) {
        this.shard = shard;
        this.settings = settings;
        this.checkpoints = checkpoints;
        this.client = client;
        this.nanoTicker = nanoTicker;
        this.space = space;
        this.state = state;
        lastNanos = nanoTicker.getAsLong();
        sampledNanos = lastNanos;
    }

    void requestIfDue() {
        if (isDue()) {
            request();
        }
    }

    private boolean isDue() {
        if (checkpoints.isWaiting()) {
            return true;
        }
        var store = state.replica().map(Replica::store);
        if (store.filter(Store::redoing).isPresent()) {
            return false; // The request would do nothing, and only reset the counts.
        }
        // Journal files are deleted in bursts, after which a checkpoint has the least to flush.
        var isCheap = store.filter(Store::isCheckpointCheap).isPresent();
        if (checkpoints.bytesSince() >= settings.checkpointLogBytes() / (isCheap ? 2 : 1)
                || givesSpaceBack(store.map(Store::deletedBytes).orElse(0L))) {
            return true;
        }
        return checkpoints.entriesApplied() > lastEntries
                && nanoTicker.getAsLong() - lastNanos
                        >= settings.checkpointInterval().toNanos();
    }

    /** Under steady traffic, frequent checkpoints would purge the log ahead of a slow follower. */
    private boolean givesSpaceBack(long deletedBytes) {
        var now = nanoTicker.getAsLong();
        if (now - sampledNanos < SAMPLE_PERIOD.toNanos()) {
            return false;
        }
        var logBytes = checkpoints.bytesSince();
        var isQuiet = Math.abs(logBytes - sampledBytes) <= QUIET_BYTES_MAX;
        sampledNanos = now;
        sampledBytes = logBytes;
        if (isQuiet && deletedBytes >= settings.checkpointLogBytes()) {
            return true;
        }
        return logBytes + deletedBytes >= settings.segmentBytes() / 2
                && (isQuiet ? space.isLow() : space.spareBytes() == 0);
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
