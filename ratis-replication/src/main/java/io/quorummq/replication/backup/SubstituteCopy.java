/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Stands in for the copy of a shard that is unavailable. */
final class SubstituteCopy implements ShardCopy {
    private final ShardOrigin origin;
    private final Disk disk;
    private @Nullable TableHash state;

    SubstituteCopy(ShardOrigin origin, Disk disk) {
        this.origin = origin;
        this.disk = disk;
    }

    @Override
    public void copyCheckpoint() throws IOException {
        state = origin.copyTo(disk);
    }

    @Override
    public TableHash replayUpTo(long indexMin) {
        return Objects.requireNonNull(state, "the files are copied first");
    }

    @Override
    public void close() {}
}
