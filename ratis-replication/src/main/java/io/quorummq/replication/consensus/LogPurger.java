/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.snapshot.DiskSpace;
import io.quorummq.replication.snapshot.LogHolds;
import java.util.ArrayDeque;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Purges the Raft log up to the last checkpoint or a slightly older one. Entries are retained while they are needed by a backup, an archive or a standby, by another replica that is catching up, or by this replica during a snapshot transfer. Ratis on its own
 * would purge too rarely and too little.
 */
final class LogPurger {
    private final LongConsumer log;
    private final LongSupplier checkpointIndex;
    private final int keptCheckpoints;
    private final LogHolds holds;
    private final DiskSpace space;
    private final RatisCommittedLog entries;
    /** The end indexes of the most recent checkpoints, oldest first. */
    private final ArrayDeque<Long> checkpoints = new ArrayDeque<>();

    private volatile boolean kept;
    private long purgedIndex = -1;

    /** Whether space was low since the last checkpoint. The next one may free some, but its log goes as well. */
    private boolean wasLow;

    /**
     * Creates a purger.
     *
     * @param log purges all entries up to the given index
     * @param checkpointIndex supplies the index at which the last checkpoint ends, or -1 if there is none
     * @param keptCheckpoints the number of older checkpoints that the log still reaches back to, as long as there
     *     is enough disk space
     */
    LogPurger(
            LongConsumer log,
            LongSupplier checkpointIndex,
            int keptCheckpoints,
            LogHolds holds,
            DiskSpace space,
            RatisCommittedLog entries) {
        this.log = log;
        this.checkpointIndex = checkpointIndex;
        this.keptCheckpoints = keptCheckpoints;
        this.holds = holds;
        this.space = space;
        this.entries = entries;
    }

    /** Suspends or resumes purging. Nothing is purged while {@code keep} is true. */
    void keep(boolean keep) {
        kept = keep;
    }

    /** Purges the entries that are no longer needed. Must be called periodically and after each checkpoint. */
    synchronized void purge() {
        var checkpoint = targetIndex();
        if (kept || checkpoint <= purgedIndex || !entries.canPurge()) {
            return;
        }
        var index = entries.purgeLimit(holds.limit(checkpoint));
        if (index > purgedIndex) {
            purgedIndex = index;
            log.accept(index);
        }
    }

    private long targetIndex() {
        var newest = checkpointIndex.getAsLong();
        var isLow = wasLow || space.isLow();
        wasLow = isLow;
        if (checkpoints.isEmpty() || newest > checkpoints.getLast()) {
            wasLow = false;
            checkpoints.addLast(newest);
        }
        if (checkpoints.size() > keptCheckpoints + 1) {
            checkpoints.removeFirst();
        }
        if (isLow) {
            return newest;
        }
        return checkpoints.size() > keptCheckpoints ? checkpoints.getFirst() : -1;
    }
}
