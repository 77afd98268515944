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
 * How long the members of a group wait for each other before a silent leader is replaced: as configured where all is well. Where machines
 * are so busy that members are slow and not dead, twice as long as the longest silence of late that ended by itself; and where one election
 * follows the other, twice as long after each. A calm minute or two later all is as configured again.
 *
 * <p>Ratis 3.3.0 fixes its timeouts when it makes a division. This takes the place of what it keeps them in.
 */
public final class ElectionTimeouts implements DivisionProperties {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionTimeouts.class);
    /** However busy the machines: clients of a leader that has vanished without a word wait for this, too. */
    private static final long MIN_MILLIS_MAX = 4_000;

    private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** As after some failures in a row. */
    private static final long USUAL_ELECTIONS_MAX = 4;
    /** Between two signs of life of this process, see {@link #alive}. */
    private static final long BEAT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final long STILL_NANOS_MAX = TimeUnit.HOURS.toNanos(1);
    /** After a longer standstill the others have elected, however patient they were. */
    private static final long GRACE_MILLIS_MAX = 2 * MIN_MILLIS_MAX;

    private final String shard;
    private final DivisionProperties configured;
    private final Object division;
    private final LongSupplier nanoTicker;

    private @Nullable Contact last;
    private Memory before;
    private Memory now;
    private volatile long minMillis;
    /** Before the last look: Ratis reads minimum and maximum one after the other, and waits no more where they cross. */
    private volatile long minMillisBefore;

    private volatile long aliveAt;
    private volatile Standstill standstill;
    private long toldMillis;

    /** Of this process, which has run again since that moment. */
    private record Standstill(long millis, long endedAt) {}

    /** What happened since a moment, for a while. */
    private static final class Memory {
        final long begun;
        final long firstTerm;
        long silenceMillis;
        long stillMillis;

        Memory(long begun, long firstTerm) {
            this.begun = begun;
            this.firstTerm = firstTerm;
        }
    }

    /** @param division whose lock Ratis holds where it asks whether a leader was answered, and not where it asks how long to sleep */
    ElectionTimeouts(String shard, DivisionProperties configured, Object division, LongSupplier nanoTicker) {
        this.shard = shard;
        this.configured = configured;
        this.division = division;
        this.nanoTicker = nanoTicker;
        minMillis = configured.minRpcTimeoutMs();
        minMillisBefore = minMillis;
        toldMillis = minMillis;
        aliveAt = nanoTicker.getAsLong();
        standstill = new Standstill(0, aliveAt);
        now = new Memory(aliveAt, 0);
        before = now;
    }

    /** Has a division that is not started yet go by these. */
    public static ElectionTimeouts install(String shard, RaftServer.Division division, LongSupplier nanoTicker) {
        var timeouts = new ElectionTimeouts(shard, division.properties(), division, nanoTicker);
        try {
            var field = division.getClass().getDeclaredField("divisionProperties");
            field.setAccessible(true);
            field.set(division, timeouts);
            if (!hasOwnForFirstElection(division)) {
                var first = division.getClass().getDeclaredField("firstElectionSinceStartup");
                first.setAccessible(true);
                ((AtomicBoolean) first.get(division)).set(false);
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new IllegalStateException(
                    "cannot install adaptive election timeouts: this version of Ratis stores its"
                            + " timeouts differently (no divisionProperties in " + division.getClass() + ")",
                    e);
        }
        return timeouts;
    }

    /** Until a member has heard of a leader it goes by timeouts that Ratis reads elsewhere; they differ, being shorter, where it is alone. */
    private static boolean hasOwnForFirstElection(RaftServer.Division division) {
        var properties = division.getRaftServer().getProperties();
        return !Rpc.firstElectionTimeoutMin(properties).equals(Rpc.timeoutMin(properties));
    }

    /** To be called several times a second. */
    public synchronized void look(Contact contact) {
        var time = nanoTicker.getAsLong();
        var known = last;
        last = contact;
        if (known == null) {
            now = new Memory(time, contact.term());
            before = now;
        } else if (known.term() == contact.term()
                && known.with().equals(contact.with())
                && contact.silence().compareTo(known.silence()) < 0) {
            remember(known.silence());
        }
        if (time - now.begun > MEMORY_NANOS) {
            before = now;
            now = new Memory(time, contact.term());
        }
        adapt(contact.term() - before.firstTerm);
    }

    /** Tells that this process runs, and has stood still for so long since it last told. Once is an accident, and says nothing of the machine. */
    synchronized void alive(Duration stoodStill) {
        var millis = stoodStill.toMillis();
        remember(Duration.ofMillis(Math.min(millis, Math.max(now.stillMillis, before.stillMillis))));
        now.stillMillis = Math.max(now.stillMillis, millis);
        var time = nanoTicker.getAsLong();
        if (millis >= graceMillis(time)) {
            standstill = new Standstill(Math.min(millis, GRACE_MILLIS_MAX), time);
        }
        aliveAt = time;
    }

    private void remember(Duration silence) {
        now.silenceMillis = Math.max(now.silenceMillis, silence.toMillis());
    }

    private void adapt(long elections) {
        var usual = configured.minRpcTimeoutMs();
        var fruitless = Math.min(Math.max(0, elections - USUAL_ELECTIONS_MAX), Integer.SIZE / 2);
        var wanted = Math.max(usual << fruitless, 2 * Math.max(now.silenceMillis, before.silenceMillis));
        minMillisBefore = minMillis;
        minMillis = Math.min(wanted, Math.max(usual, MIN_MILLIS_MAX));
        if (minMillis >= 2 * toldMillis || (minMillis == usual && toldMillis > usual)) {
            toldMillis = minMillis;
            LOG.info(
                    "Shard {}: the election timeout is now {} to {} ms, after {} recent elections and"
                            + " silences of up to {} ms",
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

    @Override
    public TimeDuration maxRpcTimeout() {
        return millis(usualMaxMillis() + (Thread.holdsLock(division) ? ownMillis() : 0));
    }

    private long usualMaxMillis() {
        return Math.max(minMillis * configured.maxRpcTimeoutMs() / configured.minRpcTimeoutMs(), minMillisBefore);
    }

    /**
     * A leader that stood still itself cannot tell yet whether the others did not answer. Whoever sleeps for so long looks after nothing
     * meanwhile: a follower not whether there is a leader, a leader not whether it is alone.
     */
    private long ownMillis() {
        var time = nanoTicker.getAsLong();
        var stoodStill = Math.min(STILL_NANOS_MAX, time - aliveAt);
        return (stoodStill > BEAT_NANOS_MAX ? TimeUnit.NANOSECONDS.toMillis(stoodStill) : 0) + graceMillis(time);
    }

    /** The process tells at once that it runs again; the answers to its next heartbeats take their time. */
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
