/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import java.util.function.LongSupplier;

/**
 * The free space on a node's data disk, and how much of it log retention and snapshot transfers may use.
 *
 * @param freeBytes supplies the space that this process can still use
 * @param minFreeBytes the free space below which producers are rejected; the node steps down below half of it
 */
public record DiskSpace(LongSupplier freeBytes, long minFreeBytes) {
    private static final long LOG_HEADROOM_BYTES = 256L << 20;

    /** Returns whether retaining log entries that no replica has asked for could soon get producers rejected. */
    public boolean isLow() {
        return freeBytes.getAsLong() - LOG_HEADROOM_BYTES < minFreeBytes;
    }

    /**
     * Returns the free space that a snapshot transfer must leave, on the source and on the target. It is below {@link
     * #minFreeBytes}, because a cluster that producers have filled must still be able to restore a replica.
     */
    public long transferMinFreeBytes() {
        return minFreeBytes / 2 + minFreeBytes / 8;
    }

    /** Returns the number of bytes that can still be written before producers are rejected. */
    public long spareBytes() {
        return Math.max(0, freeBytes.getAsLong() - minFreeBytes);
    }

    /** Returns the number of bytes that a snapshot transfer may write now. */
    long transferBytesMax() {
        return Math.max(0, freeBytes.getAsLong() - transferMinFreeBytes());
    }
}
