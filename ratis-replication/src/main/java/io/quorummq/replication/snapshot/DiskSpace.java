/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The free space on a node's data disk, and how much of it log retention and snapshot transfers may use.
 *
 * @param freeBytes supplies the space that this process can still use
 * @param minFreeBytes the free space below which producers are rejected
 * @param compactionBytes the further free space that producers must leave, so that every journal can be compacted
 */
public record DiskSpace(LongSupplier freeBytes, long minFreeBytes, LongSupplier compactionBytes) {
    private static final long LOG_HEADROOM_BYTES = 256L << 20;
    private static final long REOPEN_BYTES_MAX = 8L << 20;
    private static final long PARTIAL_RESERVE_BYTES_MAX = 64L << 20;

    /** Creates the space of a disk that needs no room for compactions. */
    public DiskSpace(LongSupplier freeBytes, long minFreeBytes) {
        this(freeBytes, minFreeBytes, () -> 0);
    }

    /** Returns the free space below which producers are rejected now. */
    public long producersMinFreeBytes() {
        return minFreeBytes + compactionBytes.getAsLong();
    }

    /** Returns whether retaining log entries that no replica has asked for could soon get producers rejected. */
    public boolean isLow() {
        return freeBytes.getAsLong() - LOG_HEADROOM_BYTES < producersMinFreeBytes();
    }

    /**
     * Returns the free space that a snapshot transfer must leave, on the source and on the target. It is below {@link
     * #minFreeBytes}, because a cluster that producers have filled must still be able to restore a replica.
     */
    public long transferMinFreeBytes() {
        return minFreeBytes / 2 + minFreeBytes / 8;
    }

    /**
     * Returns the spare bytes that a majority must exceed for the leader to make way, or empty if it accepts producers itself. The
     * margin keeps disks that fill together from passing the leadership around.
     */
    public OptionalLong successorSpareBytes() {
        var free = freeBytes.getAsLong();
        if (free >= producersMinFreeBytes()) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(free < minFreeBytes / 2 ? 0 : minFreeBytes);
    }

    /** Returns the free space below which a node that has its full reserve closes. */
    public long closeBelowBytes() {
        return minFreeBytes / 4;
    }

    /** Returns the free space that a closed node needs in order to open at all. */
    public long reopenMinFreeBytes() {
        return Math.min(minFreeBytes / 32, REOPEN_BYTES_MAX);
    }

    /** Returns the free space that a start waits for. It is less, because only a started node can fetch newer files. */
    public long startMinFreeBytes() {
        return reopenMinFreeBytes() / 8;
    }

    /** Returns the size of the reserve for the given room, which is the free space together with the reserve. */
    public long reserveBytes(long roomBytes) {
        return roomBytes >= reserveAboveBytes() ? minFreeBytes / 4 : Math.min(roomBytes / 4, PARTIAL_RESERVE_BYTES_MAX);
    }

    /** Returns the room from which the reserve has its full size, and still takes nothing from snapshot transfers. */
    public long reserveAboveBytes() {
        return transferMinFreeBytes() + minFreeBytes / 4;
    }

    /** Returns the number of bytes that can still be written before producers are rejected. */
    public long spareBytes() {
        return Math.max(0, freeBytes.getAsLong() - producersMinFreeBytes());
    }

    /** Returns the number of bytes that a snapshot transfer may write now, which is negative if it must free some. */
    long transferBytesMax() {
        return freeBytes.getAsLong() - transferMinFreeBytes();
    }
}
