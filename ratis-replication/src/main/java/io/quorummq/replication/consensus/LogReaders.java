/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.snapshot.DiskSpace;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks how much of a replica's Raft log the archives and standby nodes have yet to read. Unlike a replica that is
 * catching up, they lose their claim before it can affect producers.
 */
final class LogReaders {
    private static final Logger LOG = LoggerFactory.getLogger(LogReaders.class);
    private static final int READERS_MAX = 64;

    /** Frees the log of an idle shard from a reader that is gone for good. */
    private static final Duration LEASE = Duration.ofDays(1);

    private final String shard;
    private final LongSupplier nanoTicker;
    private final LongSupplier logBytes;
    private final DiskSpace space;
    private final Map<String, Claim> claims = new HashMap<>();

    private record Claim(long index, long logBytesMax, long madeAt) {}

    LogReaders(String shard, LongSupplier nanoTicker, LongSupplier logBytes, DiskSpace space) {
        this.shard = shard;
        this.nanoTicker = nanoTicker;
        this.logBytes = logBytes;
        this.space = space;
    }

    /** Retains the entries after an index for a reader, as long as the log is not larger than the given size. */
    synchronized void retain(String reader, long index, long logBytesMax) {
        if (claims.size() < READERS_MAX || claims.containsKey(reader)) {
            claims.put(reader, new Claim(index, logBytesMax, nanoTicker.getAsLong()));
        }
    }

    /** Returns the index up to which the log may be purged, given that nothing else needs it up to {@code wanted}. */
    synchronized long limit(long wanted) {
        if (claims.values().stream().allMatch(claim -> claim.index() >= wanted)) {
            return wanted;
        }
        var bytes = logBytes.getAsLong();
        var isDiskLow = space.isLow();
        var oldest = Collections.min(
                claims.entrySet(),
                Comparator.comparingLong(claim -> claim.getValue().index()));
        var claim = oldest.getValue();
        if (isDiskLow || bytes > claim.logBytesMax() || nanoTicker.getAsLong() - claim.madeAt() > LEASE.toNanos()) {
            LOG.warn(
                    "Shard {}: no longer retaining {} MB of Raft log for {}, which will have to copy the shard again",
                    shard,
                    bytes >> 20,
                    oldest.getKey());
            claims.remove(oldest.getKey());
        }
        // The size is judged again after this purge, so that a slow reader does not cost the others their claims.
        return Math.min(
                wanted, claims.values().stream().mapToLong(Claim::index).min().orElse(wanted));
    }
}
