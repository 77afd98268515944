/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.store.Store;
import java.io.IOException;
import java.util.Optional;

/** Gives access to the committed entries of the Raft log, so that they can be replayed over a copy of the files. */
public interface CommittedLog {
    /**
     * Retains all current entries until the hold is closed. If disk space runs low, they are purged anyway and
     * replaying them fails.
     */
    Hold hold();

    /**
     * Replays entries into a store, from the one after its last applied entry up to the given index. This node must
     * already have applied that index.
     */
    void redo(Store into, long lastIndex) throws IOException;

    /** Returns an entry that is known to be committed, or empty if it has been purged. */
    Optional<CommittedEntry> read(long index) throws IOException;

    /** Returns the approximate size of the applied entries after an index. It is too low for a very old index. */
    long bytesAfter(long index);

    /**
     * Retains the entries after an index for an archive or a standby node, in place of its earlier claim. The claim
     * ends when the log outgrows the given size or disk space runs low, after a day, and when the replica is closed.
     */
    void retain(String reader, long index, long logBytesMax);

    /** A handle that prevents log entries from being purged until it is closed. */
    interface Hold extends AutoCloseable {
        @Override
        void close();
    }
}
