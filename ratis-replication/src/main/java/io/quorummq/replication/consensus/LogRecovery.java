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

/**
 * Reconciles the replicated state with the Raft log found at startup, and monitors the replay until all of that log has
 * been applied again.
 */
final class LogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    private final String shard;
    private final ReplicatedState state;
    private final RaftLogValidator.Extent log;
    private final LongSupplier lastLogIndex;
    private boolean over;
    private long redoUntil;

    /**
     * Creates a recovery.
     *
     * @param lastLogIndex supplies the current last index of the log
     */
    LogRecovery(String shard, ReplicatedState state, RaftLogValidator.Extent log, LongSupplier lastLogIndex) {
        this.shard = shard;
        this.state = state;
        this.log = log;
        this.lastLogIndex = lastLogIndex;
    }

    /**
     * Restores the state to its last checkpoint.
     *
     * @throws MissingEntriesException if there is a gap between the state and the start of the log
     */
    LogPosition recover() throws IOException {
        LogPosition position;
        try {
            position = state.recover(log.last());
        } catch (DamageException e) {
            if (log.isEmpty()) {
                // Without a log, it is unknown up to which entry this replica has acknowledged.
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
            state.logTruncatedAfter(position.index());
        }
        return position;
    }

    /**
     * Returns whether the log does not continue from the files, because it ends before their position or has a
     * different entry at that position.
     */
    boolean isLogObsolete() {
        return over;
    }

    /** Deletes the log if it does not continue from the files. Must be called before Ratis reads the log. */
    void dropCoveredLog(Path directory, TermIndex applied) throws IOException {
        if (over) {
            LOG.info(
                    "Shard {}: deleting the Raft log up to index {} because the files are already at {}",
                    shard,
                    log.last(),
                    applied);
            RaftLogValidator.removeCovered(directory);
        }
    }

    /**
     * Repairs a stored configuration that conflicts with the log, or that an append could remove without a substitute.
     * Must be called before Ratis reads the log. An obsolete log is no conflict: it is deleted, and the stored
     * configuration stands for the entries that were skipped.
     *
     * @throws ConfigurationRepairedException after a repair, because Ratis has already read the old configuration
     */
    void reconcileConfiguration(Path directory, long appliedIndex) throws IOException {
        var retained = over ? RaftLogValidator.Extent.EMPTY : log;
        if (RaftConfigurationFiles.resolveConflict(directory, retained, appliedIndex)
                || RaftConfigurationFiles.moveBeforeLog(directory, retained, appliedIndex)) {
            throw new ConfigurationRepairedException(shard);
        }
    }

    /**
     * Checks whether another leader has truncated the log, which can happen until all entries that were in the log at
     * startup have been applied again.
     */
    void applied(long index, long term) {
        if (index <= redoUntil) {
            // The log may have grown again since the truncation, in which case a different entry is at this index.
            var end = log.contradicts(index, term) ? index - 1 : lastLogIndex.getAsLong();
            if (end < redoUntil) {
                redoUntil = end;
                state.logTruncatedAfter(end);
            }
        }
    }
}
