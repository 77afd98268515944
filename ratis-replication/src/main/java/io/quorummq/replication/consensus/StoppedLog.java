/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.store.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Reads the Raft log of a replica that is not running, without changing it. A torn tail is ignored. */
public final class StoppedLog {
    private final Path directory;
    private final RaftLogValidator.Extent extent;

    /** Checks all entries, and throws {@link CorruptLogException} if one before the tail is damaged. */
    public StoppedLog(Path directory) throws IOException {
        this.directory = directory;
        extent = RaftLogValidator.read(directory, entry -> {});
    }

    /**
     * Returns the position that a state reaches when this log is replayed over it. That is the state's own position if
     * the log is obsolete, as it is after a snapshot transfer.
     *
     * @throws IOException if entries between the state and the log are missing
     */
    public LogPosition endAfter(LogPosition state) throws IOException {
        if (extent.isEmpty() || extent.last() <= state.index() || extent.contradicts(state.index(), state.term())) {
            return state;
        }
        if (extent.first() > state.index() + 1) {
            throw new IOException("the log in " + directory + " begins at entry " + extent.first()
                    + ", but the last checkpoint ends at " + state.index());
        }
        return new LogPosition(extent.terms().lastEntry().getValue(), extent.last());
    }

    /** Passes on the entries after one index and up to another, in order. They need not have been committed. */
    public void read(long afterIndex, long lastIndex, Consumer<CommittedEntry> reader) throws IOException {
        RaftLogValidator.read(directory, entry -> {
            if (entry.getIndex() > afterIndex && entry.getIndex() <= lastIndex) {
                reader.accept(CommittedEntry.of(entry));
            }
        });
    }
}
