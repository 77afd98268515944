/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The free space as the engine of a shard must see it.
 *
 * @param directory an existing directory on the leader's disk
 * @param compactionBytes the free space that only the compaction of a journal may use
 */
record ShardDisk(Path directory, BooleanSupplier isMajorityFull, LongSupplier compactionBytes) {
    static ShardDisk alone(Path directory) {
        return new ShardDisk(directory, () -> false, () -> 0);
    }

    /** Returns the leader's free space without the room for compactions. */
    long usableBytes() {
        return Math.max(0, directory.toFile().getUsableSpace() - compactionBytes.getAsLong());
    }

    /** Followers report only their space above the limit, so a majority below it is assumed to have half of the limit. */
    long bytesForCompaction(long minFreeBytes) {
        var free = directory.toFile().getUsableSpace();
        return isMajorityFull.getAsBoolean() ? Math.min(free, minFreeBytes / 2 + compactionBytes.getAsLong()) : free;
    }
}
