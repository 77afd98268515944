/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.recovery;

import io.quorummq.replication.archive.HistoryVerdict;
import io.quorummq.replication.archive.WriteGaps;
import io.quorummq.replication.consensus.CommittedLog;
import io.quorummq.replication.consensus.RaftStatus;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Finds out whether a reader of a shard's log has entries that the shard's leader lacks. */
final class HistoryCheck {
    /** A deposed leader lacks entries too, but no majority responds to it for this long afterward. */
    private static final Duration DEPOSED_MAX = Duration.ofSeconds(3);

    private static final int ENTRIES_WITHOUT_WRITE_MAX = 100;

    private final LongSupplier nanoTicker;
    private long overtakenTerm = -1;
    private long overtakenAt;

    HistoryCheck(LongSupplier nanoTicker) {
        this.nanoTicker = nanoTicker;
    }

    /**
     * Compares the reader's last write with the log, or else with the {@link WriteGaps}. A reader from before a recovery of the shard
     * counts as the same: the recovery was deliberate, and the reader sees it in the indexes.
     *
     * @param lastWrite the cluster time of the reader's last write, or 0 if it is unknown
     * @param silence how long ago a majority last responded
     */
    HistoryVerdict compare(
            long index, long lastWrite, RaftStatus leader, Duration silence, CommittedLog log, Store store)
            throws IOException {
        if (index > leader.appliedIndex()) {
            var isLost = index > Math.max(leader.committedIndex(), leader.fsyncedIndex())
                    && overtakenFor(leader.term()).minus(silence).compareTo(DEPOSED_MAX) > 0;
            return isLost ? HistoryVerdict.DIVERGED : HistoryVerdict.UNKNOWN;
        }
        if (lastWrite == store.clockMillis()
                || Generation.ofIndex(leader.appliedIndex()).isAfter(Generation.ofIndex(index))) {
            return HistoryVerdict.SAME;
        }
        for (var back = 0; back < ENTRIES_WITHOUT_WRITE_MAX; back++) {
            if (back > index) {
                return lastWrite == 0 ? HistoryVerdict.SAME : HistoryVerdict.DIVERGED;
            }
            var entry = log.read(index - back).orElse(null);
            if (entry == null) {
                break;
            }
            if (entry.clockMillis() > 0 && entry.clockMillis() == lastWrite) {
                return HistoryVerdict.SAME;
            }
            // A store drops an entry that was written for an earlier term, so a copy does not have its time.
            if (entry.clockMillis() > 0
                    && Entry.decode(entry.data()).term() == entry.position().term()) {
                return lastWrite == 0 ? HistoryVerdict.UNKNOWN : HistoryVerdict.DIVERGED;
            }
        }
        return WriteGaps.of(store).verdictOn(lastWrite, store.clockMillis());
    }

    private synchronized Duration overtakenFor(long term) {
        var now = nanoTicker.getAsLong();
        if (overtakenTerm != term) {
            overtakenTerm = term;
            overtakenAt = now;
        }
        return Duration.ofNanos(now - overtakenAt);
    }
}
