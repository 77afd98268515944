/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks how much of this node's Raft log must be retained for replicas that are catching up. Each replica holds the
 * log after a given entry, under a lease. All holds are dropped when disk space runs low, because a full disk would
 * stop the node.
 */
public final class LogHolds {
    private static final Logger LOG = LoggerFactory.getLogger(LogHolds.class);
    private static final int HOLDS_MAX = 32;

    private final LongSupplier nanoTicker;
    private final LongSupplier freeBytes;
    private final long freeBytesMin;
    private final Map<UUID, Hold> holds = new HashMap<>();

    private record Hold(long index, long untilNanos) {}

    /**
     * Creates an instance without any holds.
     *
     * @param freeBytes supplies the free space on the log's disk; below the minimum, nothing is retained
     */
    public LogHolds(LongSupplier nanoTicker, LongSupplier freeBytes, long freeBytesMin) {
        this.nanoTicker = nanoTicker;
        this.freeBytes = freeBytes;
        this.freeBytesMin = freeBytesMin;
    }

    /**
     * Retains the log after the given index, replacing the holder's previous hold. Returns whether the hold was
     * granted.
     */
    public synchronized boolean hold(UUID holder, long index, Duration lease) {
        if (isDiskSpaceLow() || (holds.size() >= HOLDS_MAX && !holds.containsKey(holder))) {
            return false;
        }
        holds.put(holder, new Hold(index, nanoTicker.getAsLong() + lease.toNanos()));
        return true;
    }

    synchronized void renew(UUID holder, Duration lease) {
        holds.computeIfPresent(holder, (id, hold) -> new Hold(hold.index(), nanoTicker.getAsLong() + lease.toNanos()));
    }

    /**
     * Returns the index up to which the log may be purged, given that this node itself does not need it up to
     * {@code wanted}.
     */
    public synchronized long limit(long wanted) {
        var now = nanoTicker.getAsLong();
        holds.values().removeIf(hold -> hold.untilNanos() - now < 0);
        if (!holds.isEmpty() && isDiskSpaceLow()) {
            LOG.warn(
                    "No longer retaining the Raft log for {} replicas that are catching up, because"
                            + " less than {} MB of disk space are free",
                    holds.size(),
                    freeBytesMin >> 20);
            holds.clear();
        }
        return Math.min(
                wanted, holds.values().stream().mapToLong(Hold::index).min().orElse(wanted));
    }

    /** Returns whether disk space is too low to retain log entries that only other nodes need. */
    boolean isDiskSpaceLow() {
        return freeBytes.getAsLong() < freeBytesMin;
    }
}
