/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adaptive election timeouts, which determine how long the members of a group wait before they replace a silent leader.
 * Normally the configured values apply. If machines are so busy that members are slow but not dead, the timeout is
 * twice the longest recent silence that ended by itself. If elections keep following each other, it doubles after each
 * one. After a minute or two of calm, the configured values apply again.
 *
 * <p>Ratis 3.3.1 fixes its timeouts when it creates a division. This class replaces the object in which Ratis keeps
 * them.
 */
public final class ElectionTimeouts implements DivisionProperties {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionTimeouts.class);
    /**
     * The upper limit for the minimum timeout, however busy the machines are, because clients wait this long too when a
     * leader disappears silently.
     */
    private static final long MIN_MILLIS_MAX = 4_000;

    private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The number of recent elections that is considered normal, as after a few consecutive failures. */
    private static final long USUAL_ELECTIONS_MAX = 4;
    /** The longest normal interval between two liveness reports of this process; see {@link #reportAlive}. */
    private static final long BEAT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final long STILL_NANOS_MAX = TimeUnit.HOURS.toNanos(1);
    /** After a longer pause of this process, the other members have held an election even at their longest timeout. */
    private static final long GRACE_MILLIS_MAX = 2 * MIN_MILLIS_MAX;

    private final String shard;
    private final DivisionProperties configured;
    private final Object division;
    private final LongSupplier nanoTicker;

    private @Nullable LeaderContact last;
    private ObservationWindow before;
    private ObservationWindow now;
    private volatile long minMillis;
    /**
     * The minimum before the last update. Ratis reads the minimum and the maximum separately, and does not wait at all
     * if they cross.
     */
    private volatile long minMillisBefore;

    private volatile long aliveAt;
    private volatile ProcessStall standstill;
    private long loggedMillis;

    /** A pause of this process: its duration and the time at which it ended. */
    private record ProcessStall(long millis, long endedAt) {}

    /** The observations made during one time window. */
    private static final class ObservationWindow {
        final long begun;
        final long firstTerm;
        long silenceMillis;
        long stillMillis;

        ObservationWindow(long begun, long firstTerm) {
            this.begun = begun;
            this.firstTerm = firstTerm;
        }
    }

    /**
     * Creates the timeouts.
     *
     * @param division the object whose lock Ratis holds when it checks whether a leader has had responses, but not
     *     when it asks how long to sleep
     */
    ElectionTimeouts(String shard, DivisionProperties configured, Object division, LongSupplier nanoTicker) {
        this.shard = shard;
        this.configured = configured;
        this.division = division;
        this.nanoTicker = nanoTicker;
        minMillis = configured.minRpcTimeoutMs();
        minMillisBefore = minMillis;
        loggedMillis = minMillis;
        aliveAt = nanoTicker.getAsLong();
        standstill = new ProcessStall(0, aliveAt);
        now = new ObservationWindow(aliveAt, 0);
        before = now;
    }

    /** Installs adaptive timeouts in a Ratis division that has not been started yet. */
    public static ElectionTimeouts install(String shard, RaftServer.Division division, LongSupplier nanoTicker) {
        var timeouts = new ElectionTimeouts(shard, division.properties(), division, nanoTicker);
        RatisFields.DIVISION_PROPERTIES.set(division, timeouts);
        if (!hasOwnForFirstElection(division)) {
            ((AtomicBoolean) RatisFields.IS_FIRST_ELECTION.get(division)).set(false);
        }
        return timeouts;
    }

    /**
     * Returns whether the first election has its own timeouts. Until a member has heard from a leader, it uses timeouts
     * that Ratis reads from another place. These differ, and are shorter, if the member is alone.
     */
    private static boolean hasOwnForFirstElection(RaftServer.Division division) {
        var properties = division.getRaftServer().getProperties();
        return !Rpc.firstElectionTimeoutMin(properties).equals(Rpc.timeoutMin(properties));
    }

    /** Updates the timeouts from the latest contact. Must be called several times a second. */
    public synchronized void update(LeaderContact contact) {
        var time = nanoTicker.getAsLong();
        var known = last;
        last = contact;
        if (known == null) {
            now = new ObservationWindow(time, contact.term());
            before = now;
        } else if (known.term() == contact.term()
                && known.with().equals(contact.with())
                && contact.silence().compareTo(known.silence()) < 0) {
            remember(known.silence());
        }
        if (time - now.begun > MEMORY_NANOS) {
            before = now;
            now = new ObservationWindow(time, contact.term());
        }
        adapt(contact.term() - before.firstTerm);
    }

    /**
     * Reports that this process is running, and how long it was paused since the last report. A single pause is treated
     * as an outlier that says nothing about the machine.
     */
    synchronized void reportAlive(Duration stoodStill) {
        var millis = stoodStill.toMillis();
        remember(Duration.ofMillis(Math.min(millis, Math.max(now.stillMillis, before.stillMillis))));
        now.stillMillis = Math.max(now.stillMillis, millis);
        var time = nanoTicker.getAsLong();
        if (millis >= graceMillis(time)) {
            standstill = new ProcessStall(Math.min(millis, GRACE_MILLIS_MAX), time);
        }
        aliveAt = time;
    }

    private void remember(Duration silence) {
        now.silenceMillis = Math.max(now.silenceMillis, silence.toMillis());
    }

    private void adapt(long elections) {
        var usual = configured.minRpcTimeoutMs();
        var fruitless = Math.clamp(elections - USUAL_ELECTIONS_MAX, 0, Integer.SIZE / 2);
        var wanted = Math.max(usual << fruitless, 2 * Math.max(now.silenceMillis, before.silenceMillis));
        minMillisBefore = minMillis;
        minMillis = Math.min(wanted, Math.max(usual, MIN_MILLIS_MAX));
        if (minMillis >= 2 * loggedMillis || (minMillis == usual && loggedMillis > usual)) {
            loggedMillis = minMillis;
            LOG.info(
                    "Shard {}: the election timeout is now {} to {} ms, after {} recent elections and"
                            + " gaps of up to {} ms in the contact between leader and followers",
                    shard,
                    minRpcTimeoutMs(),
                    maxRpcTimeoutMs(),
                    elections,
                    Math.max(now.silenceMillis, before.silenceMillis));
        }
    }

    @Override
    public TimeDuration minRpcTimeout() {
        return millis(minMillis);
    }

    /**
     * Ratis holds the division's monitor only when it checks whether a leader has lost its majority, where the leader's
     * own pause must be added. It reads the same value to decide how long to sleep, where the pause must not count.
     */
    @Override
    public TimeDuration maxRpcTimeout() {
        return millis(usualMaxMillis() + (Thread.holdsLock(division) ? ownPauseMillis() : 0));
    }

    private long usualMaxMillis() {
        return Math.max(minMillis * configured.maxRpcTimeoutMs() / configured.minRpcTimeoutMs(), minMillisBefore);
    }

    /**
     * Returns the extra time to allow for this process's own pauses, because a leader that was paused cannot tell yet
     * whether the others failed to respond. The extra time is not added to sleeps, during which a follower does not
     * check for a leader and a leader does not check for its majority.
     */
    private long ownPauseMillis() {
        var time = nanoTicker.getAsLong();
        var stoodStill = Math.min(STILL_NANOS_MAX, time - aliveAt);
        return (stoodStill > BEAT_NANOS_MAX ? TimeUnit.NANOSECONDS.toMillis(stoodStill) : 0) + graceMillis(time);
    }

    /**
     * Returns the grace period after a pause. The process reports immediately that it is running again, but the
     * responses to its next heartbeats take longer.
     */
    private long graceMillis(long time) {
        var latest = standstill;
        return TimeUnit.NANOSECONDS.toMillis(time - latest.endedAt()) < usualMaxMillis() ? latest.millis() : 0;
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public TimeDuration rpcSleepTime() {
        return configured.rpcSleepTime();
    }

    @Override
    public TimeDuration rpcSlownessTimeout() {
        return configured.rpcSlownessTimeout();
    }
}
