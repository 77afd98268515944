/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.state.ReplicatedState;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fits the state to the log that was there at the start, and watches until all of that log is applied again. */
final class LogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    private final String shard;
    private final ReplicatedState state;
    private final LogTail.Extent log;
    private final LongSupplier lastLogIndex;
    private boolean over;
    private long redoUntil;

    /** @param lastLogIndex where the log ends now */
    LogRecovery(String shard, ReplicatedState state, LogTail.Extent log, LongSupplier lastLogIndex) {
        this.shard = shard;
        this.state = state;
        this.log = log;
        this.lastLogIndex = lastLogIndex;
    }

    /**
     * Brings the state back to its last checkpoint.
     *
     * @throws MissingEntriesException neither state nor log has what comes between them
     */
    LogPosition recover() throws IOException {
        LogPosition position;
        try {
            position = state.recover(log.last());
        } catch (DamageException e) {
            if (log.isEmpty()) {
                // nobody knows how far this replica has voted for entries
                throw e;
            }
            throw new MissingEntriesException(shard, String.valueOf(e.getMessage()), log.first() - 1);
        }
        if (!log.isEmpty() && position.index() + 1 < log.first()) {
            throw new MissingEntriesException(
                    shard,
                    "the log begins at entry " + log.first() + ", but the last checkpoint ends at " + position.index(),
                    log.first() - 1);
        }
        redoUntil = log.last();
        over = !log.isEmpty() && (position.index() > log.last() || log.contradicts(position.index(), position.term()));
        if (over) {
            redoUntil = Math.min(redoUntil, position.index());
            state.logCutAfter(position.index());
        }
        return position;
    }

    /** Whether the log does not go on from the files: it ends before them, or has another entry where they are. */
    boolean logIsOver() {
        return over;
    }

    /** Has to come before Ratis reads the log. */
    void dropCoveredLog(Path directory, TermIndex applied) throws IOException {
        if (over) {
            LOG.info(
                    "Shard {}: deleting the Raft log up to index {} because the files are already at {}",
                    shard,
                    log.last(),
                    applied);
            LogTail.removeCovered(directory);
        }
    }

    /** Until all that was in the log at the start is applied again, another leader may have cut the log's end off. */
    void applied(long index, long term) {
        if (index <= redoUntil) {
            // it may have grown again since: then another entry stands where the old one was
            var end = log.contradicts(index, term) ? index - 1 : lastLogIndex.getAsLong();
            if (end < redoUntil) {
                redoUntil = end;
                state.logCutAfter(end);
            }
        }
    }
}
