/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.time;

import java.time.Instant;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The cluster time. It continues from the time in the Raft log using this node's monotonic clock, and never goes
 * backward.
 *
 * <p>While this node is the leader, the time is slewed toward the members' wall clocks by at most
 * {@value #SLEW_SECONDS_PER_MINUTE} seconds per minute, so wrong wall clocks cannot make it jump. While another node is
 * the leader, the time comes from the applied entries and from the leader's periodic announcements. This class is
 * thread-safe.
 */
public final class ClusterClock implements InstantSource {
    static final long SLEW_SECONDS_PER_MINUTE = 3;

    private final InstantSource wall;
    private final LongSupplier nanoTicker;

    private long baseNanos;
    private long ticksAtBase;
    private long lastMillis;
    private boolean started;
    /** Whether the log has ever supplied a time. A time from the log always overrides one from a wall clock. */
    private boolean heard;

    private boolean leading;
    /**
     * Whether this process has known the cluster time since it started, either from a leader or by establishing it
     * itself.
     */
    private boolean running;

    private @Nullable WallClockRange walls;

    /**
     * The median range of the members' wall clocks, as nanoseconds ahead of this node's monotonic clock. Between the
     * two middle clocks, no majority considers the time too early or too late. With an odd number of clocks, both
     * bounds are equal.
     */
    record WallClockRange(long lowNanos, long highNanos) {
        WallClockRange {
            if (lowNanos > highNanos) {
                throw new IllegalArgumentException("the lower bound " + lowNanos + " exceeds the upper bound "
                        + highNanos + " of the estimated range of the nodes' clocks; this is an internal error");
            }
        }
    }

    public ClusterClock(InstantSource wall, LongSupplier nanoTicker) {
        this.wall = wall;
        this.nanoTicker = nanoTicker;
    }

    /**
     * Returns the current time. Once the cluster time is known, the result is never earlier than a previous one. Before
     * that, it is the wall clock time.
     */
    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    /** Returns the current time in milliseconds since the epoch. */
    @Override
    public synchronized long millis() {
        if (!started) {
            // Do not store this value. A wall clock that is ahead must not become the cluster time merely because it
            // was read.
            return wall.millis();
        }
        var ticks = nanoTicker.getAsLong();
        var elapsed = Math.max(0, ticks - ticksAtBase);
        var time = baseNanos + elapsed;
        if (leading) {
            var slewMax = elapsed / 60 * SLEW_SECONDS_PER_MINUTE;
            time += Math.max(-slewMax, Math.min(slewMax, distanceToWallClocks(time, ticks)));
            baseNanos = time;
            ticksAtBase = ticks;
        }
        lastMillis = Math.max(lastMillis, TimeUnit.NANOSECONDS.toMillis(time));
        return lastMillis;
    }

    /**
     * Returns the correction to slew toward: the distance to the nearer of the two middle wall clocks, or zero if the
     * time lies between them.
     */
    private long distanceToWallClocks(long time, long ticks) {
        if (walls == null) {
            return 0;
        }
        var low = walls.lowNanos + ticks;
        var high = walls.highNanos + ticks;
        return time < low ? low - time : Math.min(0, high - time);
    }

    /**
     * Updates the clock with the time of an entry that was just applied. A leader's own entries are older than its
     * clock and change nothing.
     *
     * <p>A follower adopts a later time immediately. An earlier time usually means that the entry arrived late, as the
     * last entries of a failed leader do. The clock then keeps running and is slewed back only at the rate at which a
     * leader is slewed toward the wall clocks.
     */
    public synchronized void observe(long logMillis) {
        if (logMillis <= 0) {
            return;
        }
        if (!heard && !leading) {
            heard = true;
            startAt(logMillis);
            return;
        }
        heard = true;
        var ticks = nanoTicker.getAsLong();
        var elapsed = Math.max(0, ticks - ticksAtBase);
        var ahead = baseNanos + elapsed - TimeUnit.MILLISECONDS.toNanos(logMillis);
        if (leading) {
            if (logMillis > lastMillis) {
                startAt(logMillis);
            }
        } else if (ahead <= 0) {
            startAt(logMillis);
        } else {
            baseNanos += elapsed - Math.min(ahead, elapsed / 60 * SLEW_SECONDS_PER_MINUTE);
            ticksAtBase = ticks;
        }
    }

    /**
     * Moves the time forward to at least the given value, as after a full cluster shutdown, but never backward. Starts
     * the clock at that value if it has no time yet.
     */
    synchronized void advanceTo(long newMillis) {
        if (!started || newMillis > millis()) {
            startAt(newMillis);
        }
    }

    /**
     * Handles the leader's announcement of the time. It is treated like the time of an entry, and from then on this
     * node knows the cluster time.
     */
    synchronized void observeLeaderTime(long leaderMillis) {
        if (!leading) {
            observe(leaderMillis);
            running = true;
        }
    }

    /** Marks the time as settled, so that the next leader continues from it regardless of the wall clocks. */
    synchronized void settle() {
        running = true;
    }

    /**
     * Returns whether this process knows the cluster time and may continue from it. This is false after a restart until
     * a leader has announced the time.
     */
    synchronized boolean isRunning() {
        return running;
    }

    /** Sets the wall clock range toward which the time is slewed while this node is the leader. */
    synchronized void slewToward(WallClockRange members) {
        if (leading) {
            // Apply the slew for the elapsed time toward the previous range first.
            millis();
            walls = members;
        }
    }

    /** Returns this node's wall clock as nanoseconds ahead of its monotonic clock. */
    long wallOffsetNanos() {
        return TimeUnit.MILLISECONDS.toNanos(wall.millis()) - nanoTicker.getAsLong();
    }

    /** Returns the time of this node's wall clock. */
    long wallMillis() {
        return wall.millis();
    }

    /** Returns how far this node's wall clock is ahead of the cluster time. */
    public synchronized long wallAheadMillis() {
        return wall.millis() - millis();
    }

    /**
     * Returns how far this node's wall clock is ahead of the cluster time, or empty while a restarted node is waiting
     * for a leader to announce the time.
     */
    public synchronized OptionalLong clockSkewMillis() {
        return running ? OptionalLong.of(wallAheadMillis()) : OptionalLong.empty();
    }

    /** Makes this node the source of the cluster time. */
    public synchronized void lead() {
        leading = true;
        walls = null;
        if (!started) {
            return;
        }
        var ticks = nanoTicker.getAsLong();
        // A follower that has returned a time later than the log's last one must not be set back when it becomes the
        // leader.
        baseNanos = Math.max(baseNanos + Math.max(0, ticks - ticksAtBase), TimeUnit.MILLISECONDS.toNanos(lastMillis));
        ticksAtBase = ticks;
    }

    /** Makes the Raft log the source of the cluster time. */
    public synchronized void follow() {
        leading = false;
        walls = null;
    }

    private void startAt(long millis) {
        started = true;
        baseNanos = TimeUnit.MILLISECONDS.toNanos(millis);
        ticksAtBase = nanoTicker.getAsLong();
    }
}
