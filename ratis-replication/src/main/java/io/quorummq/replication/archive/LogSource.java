/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.replication.backup.RemoteShard;
import io.quorummq.replication.backup.WriteGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The cluster that a {@link LogFollower} follows. */
public interface LogSource {
    /**
     * Returns the entries after the given index of each shard, without waiting for new ones.
     *
     * @param lastWrites the time of the reader's last write in each shard, or 0; empty if it is too old to know of histories
     * @throws HistoryDivergedException if a shard does not have what the reader has
     */
    LogBatch read(List<Long> indexes, List<Long> lastWrites) throws IOException, InterruptedException;

    /** Returns how to reach a shard in order to copy it. */
    RemoteShard shard(int number);

    /** Puts local files into the directory of a copy that begins. Their identical blocks are not fetched. */
    default void seed(int shard, Path staging, WriteGuard guard) throws IOException {}
}
