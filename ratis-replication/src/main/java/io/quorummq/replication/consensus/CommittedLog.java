/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.store.Store;
import java.io.IOException;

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

    /** A handle that prevents log entries from being purged until it is closed. */
    interface Hold extends AutoCloseable {
        @Override
        void close();
    }
}
