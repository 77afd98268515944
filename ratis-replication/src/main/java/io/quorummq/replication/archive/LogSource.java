/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.replication.backup.RemoteShard;
import java.io.IOException;
import java.util.List;

/** The cluster that a {@link LogFollower} follows. */
public interface LogSource {
    /** Returns the entries after the given index of each shard, without waiting for new ones. */
    LogBatch read(List<Long> indexes) throws IOException, InterruptedException;

    /** Returns how to reach a shard in order to copy it. */
    RemoteShard shard(int number);
}
