/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;

/**
 * Copies the files of a running shard, consistent as of one Raft log entry. The log is retained until the copy is
 * closed.
 *
 * <p>The last checkpoint is copied in the same way as in a snapshot transfer, from files that keep changing. The log is
 * then replayed over the copy until it has covered all of those changes, and a checkpoint completes the copy.
 */
interface ShardCopy extends AutoCloseable {
    void copyCheckpoint() throws IOException, InterruptedException;

    /**
     * Completes the copy as of the given committed entry, or as of the end of {@link #copyCheckpoint} if that is later.
     */
    TableHash replayUpTo(long indexMin) throws IOException, InterruptedException;

    @Override
    void close();

    /** Makes a copy durable after the replay, and returns its hash. */
    static TableHash complete(Store copy) {
        if (!copy.applied().equals(copy.checkpointed())) {
            copy.checkpoint().finish();
        }
        return copy.tableHash().get();
    }
}
