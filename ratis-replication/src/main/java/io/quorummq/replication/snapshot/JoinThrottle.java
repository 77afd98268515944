/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import io.quorummq.replication.peer.NodeAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the rate of snapshot transfers to a member that is still joining. A voter is never limited, because its group
 * lacks a copy while it is behind.
 *
 * <p>The other members retain their logs for the whole transfer, so a transfer that is slower than the shard's writes
 * might never succeed. The rate doubles whenever there is a sign of that.
 */
public final class JoinThrottle {
    private static final Logger LOG = LoggerFactory.getLogger(JoinThrottle.class);
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double BURST_SECONDS_MAX = 0.1;
    private static final long CHECK_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RAISED_BYTES_PER_SECOND_MAX = 16L << 30;

    /** The members report their logs at the same time, and their reports must count as one. */
    private static final long RAISE_INTERVAL_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

    private final String shard;
    private final LongSupplier nanoTicker;
    private final Map<NodeAddress, LogSample> logs = new HashMap<>();
    private long bytesPerSecond;
    private boolean joining;
    private boolean hasSnapshot;

    /** The bytes that may be received without waiting. It is negative while the transfer is ahead of the rate. */
    private double allowanceBytes;

    private long refilledNanos;
    private long raisedNanos;

    private record LogSample(long bytes, long nanos) {}

    /** Creates a throttle without a limit. */
    public JoinThrottle(String shard, LongSupplier nanoTicker) {
        this.shard = shard;
        this.nanoTicker = nanoTicker;
        refilledNanos = nanoTicker.getAsLong();
        raisedNanos = refilledNanos - RAISE_INTERVAL_NANOS_MIN;
    }

    /** Sets the rate, which also applies to a running transfer. Zero removes the limit. */
    public synchronized void limit(long bytesPerSecond) {
        if (bytesPerSecond < 0) {
            throw new IllegalArgumentException("the copy rate is " + bytesPerSecond + "; must be at least 0");
        }
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Sets whether the member is waiting to be admitted. The last value applies while the member is closed. */
    public synchronized void setJoining(boolean joining) {
        this.joining = joining;
    }

    synchronized boolean isJoining() {
        return joining;
    }

    /** Returns the limit that currently applies, or zero if there is none. */
    synchronized long bytesPerSecond() {
        return joining ? bytesPerSecond : 0;
    }

    synchronized void transferBegins() {
        logs.clear();
        if (hasSnapshot) {
            hasSnapshot = false;
            raise("the previous snapshot was outdated before this node had caught up");
        }
    }

    synchronized void transferCompleted() {
        hasSnapshot = true;
    }

    /** Accounts for received bytes, and blocks until the rate allows more or the transfer is canceled. */
    synchronized void pace(long bytes, BooleanSupplier canceled) throws InterruptedException {
        refill();
        allowanceBytes -= (double) bytes;
        while (refill() < 0 && !canceled.getAsBoolean()) {
            var dueNanos = (long) Math.ceil(-allowanceBytes * NANOS_PER_SECOND / (double) bytesPerSecond);
            TimeUnit.NANOSECONDS.timedWait(this, Math.min(dueNanos, CHECK_NANOS_MAX));
        }
    }

    /** Adds the allowance for the time since the last call, and returns the total. Without a limit, it is zero. */
    private double refill() {
        var now = nanoTicker.getAsLong();
        var rate = (double) bytesPerSecond();
        var earned = (double) (now - refilledNanos) * rate / NANOS_PER_SECOND;
        allowanceBytes = rate == 0 ? 0 : Math.min(allowanceBytes + earned, rate * BURST_SECONDS_MAX);
        refilledNanos = now;
        return allowanceBytes;
    }

    /** Handles a member's periodic report on the log that it retains for the running transfer. */
    synchronized void observe(NodeAddress member, RetainedLog log) {
        var now = nanoTicker.getAsLong();
        var before = logs.put(member, new LogSample(log.bytes(), now));
        if (now - raisedNanos < RAISE_INTERVAL_NANOS_MIN) {
            return;
        }
        if (log.isAtRisk()) {
            raise("node " + member + " is running out of disk space for the Raft log that it retains");
        } else if (before != null && log.bytes() - before.bytes() > bytesAllowedIn(now - before.nanos())) {
            raise("the shard is written faster than it is copied");
        }
    }

    private long bytesAllowedIn(long nanos) {
        return (long) ((double) nanos * (double) bytesPerSecond / NANOS_PER_SECOND);
    }

    private void raise(String reason) {
        if (bytesPerSecond() == 0 || bytesPerSecond >= RAISED_BYTES_PER_SECOND_MAX) {
            return;
        }
        bytesPerSecond *= 2;
        raisedNanos = nanoTicker.getAsLong();
        LOG.info(
                "Shard {}: raising the rate of the snapshot transfer to {} MB/s, because {}",
                shard,
                bytesPerSecond >> 20,
                reason);
    }
}
