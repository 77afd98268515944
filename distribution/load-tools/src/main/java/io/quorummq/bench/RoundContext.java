/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The state shared by the workers of one benchmark round: which messages to send, when to stop, and where to record the
 * results.
 */
final class RoundContext {
    private static final long UNBOUNDED_NANOS = TimeUnit.DAYS.toNanos(365);

    /**
     * All supported protocols have millisecond resolution, so a message that is early by less than this does not count
     * as early.
     */
    private static final long EARLY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final BenchSettings settings;
    private final BenchPattern pattern;
    private final DelayGenerator delays;
    private final NanoClock clock;
    private final InstantSource wallClock;
    private final int run;
    private final String padding;
    private final AtomicLong left;
    private final RoundMetrics meter = new RoundMetrics();
    private final BenchMessageTracker ledger;
    private final Optional<InFlightWindow> inFlight;
    private volatile long start;
    private volatile long sendUntil;
    private volatile boolean sendingStopped;
    private volatile boolean receiving = true;
    private volatile long lastReceived;
    private volatile long lastConfirmed;
    private final AtomicLong lastDue = new AtomicLong();

    /** Creates the state for a round with the pattern {@link BenchPattern#QUEUE}. */
    RoundContext(BenchSettings settings, DelayGenerator delays, NanoClock clock, InstantSource wallClock, int run) {
        this(settings, BenchPattern.QUEUE, delays, clock, wallClock, run);
    }

    /**
     * Creates the state for a round.
     *
     * @param run an ID that distinguishes this round's messages from those already in the queues
     */
    RoundContext(
            BenchSettings settings,
            BenchPattern pattern,
            DelayGenerator delays,
            NanoClock clock,
            InstantSource wallClock,
            int run) {
        this.settings = settings;
        this.pattern = pattern;
        this.delays = delays;
        this.clock = clock;
        this.wallClock = wallClock;
        this.run = run;
        this.left = new AtomicLong(settings.messages().orElse(Long.MAX_VALUE));
        this.padding = BenchMessageStamp.padding(settings.messageBytes());
        this.ledger = new BenchMessageTracker(settings.producers(), pattern.copies(settings));
        this.inFlight = pattern != BenchPattern.QUEUE && settings.mode() == BenchSettings.Mode.LOAD
                ? Optional.of(new InFlightWindow(settings, pattern.copies(settings)))
                : Optional.empty();
    }

    /** Starts the round's clock. Called once, before any worker starts. */
    void begin() {
        start = clock.now();
        lastReceived = start;
        lastConfirmed = start;
        lastDue.set(start);
        sendUntil = start
                + (settings.messages().isPresent()
                        ? UNBOUNDED_NANOS
                        : settings.warmUp().plus(settings.duration()).toNanos());
    }

    BenchSettings settings() {
        return settings;
    }

    BenchPattern pattern() {
        return pattern;
    }

    /** Returns the name of the pattern's topic or second queue, which only this round uses. */
    String ownDestination() {
        return settings.queueOf(0) + "-" + HexFormat.of().toHexDigits(run);
    }

    DelayGenerator delays() {
        return delays;
    }

    NanoClock clock() {
        return clock;
    }

    RoundMetrics meter() {
        return meter;
    }

    BenchMessageTracker ledger() {
        return ledger;
    }

    long start() {
        return start;
    }

    long sendUntil() {
        return sendUntil;
    }

    /** Returns whether the round has an unmeasured warm-up. There is none if a number of messages is given. */
    boolean hasWarmUp() {
        return settings.messages().isEmpty() && !settings.warmUp().isZero();
    }

    /** Returns the latest time at which a message of this round was confirmed, was received or is due. */
    long lastEvent() {
        return later(later(lastReceived, lastConfirmed), lastDue.get());
    }

    /**
     * Marks the start of the drain phase, so that the preceding idle time does not count toward the consumers' timeout.
     */
    void drainBegins() {
        lastReceived = clock.now();
    }

    /** Returns whether every confirmed message has been received. */
    boolean allReceived() {
        var counts = meter.counts();
        long expected = counts.confirmed() * pattern.copies(settings);
        return counts.received() - meter.duplicateCount() >= expected && ledger.missing() == 0;
    }

    /** Waits until the producer may have another message in flight, if the pattern limits them. */
    void awaitRoom(int producer) throws InterruptedException {
        if (inFlight.isPresent()) {
            inFlight.get().awaitRoom(producer);
        }
    }

    SendSchedule schedule(int producer, int messagesPerSend) {
        var rate = settings.rate();
        return rate.isPresent()
                ? SendSchedule.share(start, rate.getAsDouble(), messagesPerSend, producer, settings.producers())
                : SendSchedule.unlimited();
    }

    /**
     * Returns how many of {@code wanted} messages with the given due time may still be sent; 0 tells the producer to
     * stop. Messages that were due before the end of the round are sent even if they are late, because otherwise a
     * stall at the end would go unnoticed.
     */
    int grant(int wanted, long due) {
        if (sendingStopped || due - sendUntil >= 0) {
            return 0;
        }
        long before = left.getAndUpdate(count -> Math.max(0, count - wanted));
        return (int) Math.min(wanted, before);
    }

    void stopSending() {
        sendingStopped = true;
    }

    boolean receiving() {
        return receiving;
    }

    void stopReceiving() {
        receiving = false;
    }

    /**
     * Returns the delay and due time for a message or batch that is sent now. {@code due} is its scheduled send time.
     */
    SendTiming timing(int producer, long firstNumber, int messages, long due) {
        if (delays.range().isEmpty()) {
            return new SendTiming(Duration.ZERO, due, 0);
        }
        long now = clock.now();
        long wallNow = wallClock.millis();
        var delay = delays.remainingDelay(producer, firstNumber, Duration.ofNanos(now - start));
        if (delay.isZero() && delays.countedFrom() == DelayGenerator.DelayOrigin.START) {
            meter.overdue(messages);
        }
        long delayedDue = now + delay.toNanos();
        lastDue.accumulateAndGet(delayedDue, RoundContext::later);
        return new SendTiming(delay, delayedDue, wallNow + delay.toMillis());
    }

    private static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }

    String body(int producer, long number, SendTiming timing) {
        return new BenchMessageStamp(run, producer, number, timing.due(), timing.wallDue()).body(padding);
    }

    /** Returns the body that carries the stamp, or empty if the stamp is from outside this round. */
    Optional<String> ownBody(BenchMessageStamp stamp) {
        return stamp.run() == run ? Optional.of(stamp.body(padding)) : Optional.empty();
    }

    void confirmed(int producer, long number, long due) {
        ledger.confirmed(producer, number);
        long now = clock.now();
        meter.confirmed(now - due);
        lastConfirmed = now;
    }

    /** Records a received message. A message from outside this round is only counted as foreign. */
    void received(Optional<BenchMessageStamp> stamp) {
        received(stamp, 0);
    }

    /** Records a received copy of a message. Each subscriber of a topic has its own copy number. */
    void received(Optional<BenchMessageStamp> stamp, int copy) {
        if (stamp.isEmpty() || stamp.get().run() != run) {
            meter.foreign();
            return;
        }
        long now = clock.now();
        var own = stamp.get();
        boolean isFirst = ledger.received(own.producer(), own.number(), copy);
        meter.received(now - own.due(), isFirst);
        lastReceived = now;
        if (isFirst && inFlight.isPresent()) {
            inFlight.get().copyReceived(own.producer());
        }
        if (own.isDelayed()) {
            recordLateness(now, own);
        }
    }

    /**
     * Records how late or early a delayed message is. It counts as early only if both clocks agree, because the wall
     * clock can be adjusted and some clients rely on it.
     */
    private void recordLateness(long now, BenchMessageStamp stamp) {
        long early = stamp.due() - now;
        if (early > EARLY_NANOS && stamp.wallDue() - wallClock.millis() > 1) {
            meter.early(early);
        }
        meter.delayed(-early);
    }
}
