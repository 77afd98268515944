/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.endpoints.Access;
import io.quorummq.torture.history.History;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Clients of all protocols that send to and take from some queues of a cluster, whatever is done to it, and tell a history what
 * they were told and what they saw. Used by one thread, but for what asks only.
 */
public final class Load implements AutoCloseable {
    /** What nobody counts but somebody holds comes again within this time. */
    private static final Duration QUIET = Queues.LEASE.plusSeconds(2);

    /** Longer than it takes any client to find the next leader, and any lease to end. */
    private static final Duration STUCK = QUIET.multipliedBy(4);

    private static final long DRAIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);
    /** A client hangs that does not end by itself within this time. */
    private static final Duration STOP_MAX = Duration.ofSeconds(90);

    /** Told late rather than early, and what is sent again was under way before. */
    private static final long INTERRUPTED_BEFORE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Access access;
    private final History history;
    private final LoadSettings settings;
    private final LongSupplier nanoTime;
    private final Names names;
    private final Clients clients;
    private final Queues queues;
    private final Rewinding rewinding;
    private final Instant began;
    private final Silences silences;
    private final LastFailures failures = new LastFailures();
    private final Pace pace;
    private final Senders senders;
    private final Workers consumers;
    private final Shift shift;
    private final Receivers receivers;
    private final PushEndpoint endpoint;
    private final Topic topic;

    /**
     * Nothing is sent yet.
     *
     * @param nanoTime the clock of the history
     * @param clock signs requests
     * @param random decides what each client does
     */
    public Load(
            Access access,
            History history,
            LoadSettings settings,
            LongSupplier nanoTime,
            InstantSource clock,
            RandomGenerator random) {
        this.access = access;
        this.history = history;
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.names = new Names(Long.toString(clock.millis(), Character.MAX_RADIX));
        this.clients = new Clients(access, clock, random, new Interruptions(this::interrupted));
        this.queues = new Queues(clients.caller());
        this.rewinding = new Rewinding(clients.caller(), Queues.ORDERED);
        this.began = clock.instant();
        this.silences = new Silences(nanoTime);
        var witness = new Witness(history, silences, failures, nanoTime);
        this.pace = new Pace(settings.ratePerSecond(), nanoTime);
        this.senders =
                new Senders(clients, names, settings, pace, witness, random, () -> new Workers(nanoTime, STOP_MAX));
        this.consumers = new Workers(nanoTime, STOP_MAX);
        this.shift = new Shift(consumers, nanoTime);
        this.receivers = new Receivers(clients, names, shift, witness, new SplittableRandom(random.nextLong()));
        this.endpoint = new PushEndpoint(access.cmq().get(0), shift, witness);
        this.topic = new Topic(clients.caller(), endpoint);
    }

    /** Makes the queues, and lets all clients go to work; the cluster serves. */
    public void start() throws Exception {
        queues.create();
        if (settings.outlets().hasQueues()) {
            senders.start(queues.allowHalfMessages());
        }
        startConsumers();
        senders.publish();
    }

    /** Lets consumers go to work, and no senders: to see what is there still; the cluster serves. */
    public void startConsumers() throws Exception {
        if (settings.outlets().hasQueues()) {
            receivers.start(settings.ratePerSecond());
        }
        if (settings.outlets().hasTopic()) {
            topic.create();
            receivers.subscribe(settings.ratePerSecond());
        }
    }

    /** Lets clients of each kind go to work, beside all others, that repeat each send under its duplicate id until it is answered. */
    public Guests repeatSends() throws Exception {
        return senders.repeatSends();
    }

    /** Lets clients go to work, beside all others, that commit in two phases, and repeat what is not answered. */
    public Guests commitInTwoPhases() {
        return senders.commitInTwoPhases(access);
    }

    /** A client lost its node, be it that nobody broke anything. */
    private void interrupted() {
        history.disturbed(history.now() - INTERRUPTED_BEFORE_NANOS);
    }

    /** To be called right before the fault of this name breaks something; more than once if it breaks more. */
    public void broken(String fault) {
        history.broken();
        silences.fault(fault);
    }

    /** All protocols are served, though what was broken may not be mended. */
    public void served() {
        silences.settle();
    }

    /** What was broken is mended, and all protocols are served. */
    public void healed() {
        served();
        history.healed();
    }

    /** Sends no more than so many messages a second, until {@link #sendAsUsual}. */
    public void sendAtMost(double perSecond) {
        pace.set(Math.min(perSecond, settings.ratePerSecond()));
    }

    /** See {@link #sendAtMost}. */
    public void sendAsUsual() {
        pace.set(settings.ratePerSecond());
    }

    /** How long the protocols were silent after faults. */
    public Silences silences() {
        return silences;
    }

    public HalfCounts halves() {
        return senders.halves();
    }

    /** The names of the queues that are sent to. */
    public List<String> queues() {
        return Queues.ALL;
    }

    /** How many sends, of one message or several, were acknowledged so far. */
    public long acknowledged() {
        return silences.acknowledged();
    }

    /** How many messages that was, each counted once, whatever subscriptions got it. */
    public long messages() {
        return silences.messages();
    }

    /** The protocols without an acknowledged send that began at that time of the clock or later. */
    public List<Protocol> notServedSince(long time) {
        return silences.notServedSince(time);
    }

    /** Whether every protocol has had a send acknowledged that began at that time of the clock or later. */
    public boolean everyProtocolServedSince(long time) {
        return notServedSince(time).isEmpty();
    }

    /** Has the endpoint of one subscription to the topic take nothing from now on, or everything again. */
    public void failEndpoint(boolean isFailing) {
        endpoint.failing(isFailing);
    }

    /** Lets consumers receive nothing until {@link #resumeConsumers}, after what they are about to receive. */
    public void pauseConsumers() {
        shift.gate().shut();
    }

    /** See {@link #pauseConsumers}. */
    public void resumeConsumers() {
        shift.gate().open();
    }

    /** What clients were refused, or was cut off, last. */
    public List<String> lastFailures() {
        return failures.all();
    }

    /** How often a JMS client found its connection or session closed, instead of going over to the next leader with it. */
    public long closedConnections() {
        return failures.closed();
    }

    /** How often clients were refused something, or were cut off. */
    public long failures() {
        return failures.count();
    }

    /** Fails if a client has died, so that a long run does not go on without it. */
    public void requireNoDeaths() {
        senders.regulars().requireNoDeaths();
        consumers.requireNoDeaths();
    }

    /**
     * Lets all senders end after what they are doing.
     *
     * @throws LoadFailure if one hangs, or has died
     */
    public void stopSending() throws InterruptedException {
        silences.settle();
        senders.regulars().stop();
    }

    /**
     * Lets consumers receive, and delete, all that is left, until the queues count nothing, visible, leased or delayed, and
     * nothing comes any more; then ends them. If something is left for long that nobody gets, all consumers make new connections:
     * a JMS client may have lost sight of what it prefetched before its node died.
     *
     * @throws LoadFailure if that takes longer than this, or a consumer hangs, or has died
     */
    public void drain(Duration max) throws InterruptedException {
        shift.drain();
        var end = nanoTime.getAsLong() + max.toNanos();
        while (!left().isEmpty() || shift.sinceReceived().compareTo(QUIET) < 0) {
            consumers.requireNoDeaths();
            if (shift.sinceReceived().compareTo(STUCK) > 0 && shift.reconnections() == 0) {
                failures.add(
                        "drain",
                        new LoadFailure("reconnecting the consumers because these messages are not being delivered: "
                                + left()));
                shift.reconnect();
            }
            if (nanoTime.getAsLong() - end > 0) {
                throw new LoadFailure("after " + max.toSeconds() + " s the queues still report " + left()
                        + ", and the last message was received "
                        + shift.sinceReceived().toMillis() + " ms ago; last failures: " + lastFailures());
            }
            consumers.pause(DRAIN_POLL_NANOS);
        }
        consumers.stop();
    }

    /** Has one queue, which an earlier load has made, keep everything for {@link #rewind}; before {@link #start}. */
    public void keepForRewind() throws Exception {
        rewinding.keep();
    }

    /** Has everything come again that one queue got from this load, once that is drained. */
    public void rewind() throws Exception {
        rewinding.to(began);
    }

    /** Takes what comes again after {@link #rewind}, be it another load's; fails if a message is missing that was acknowledged. */
    public int takeRewound() throws Exception {
        var again = rewinding.takeAll();
        var missing = history.missing(names::isOfOrdered, again);
        if (!missing.isEmpty()) {
            throw new LoadFailure(missing.size()
                    + " acknowledged messages were not redelivered after a rewind, such as " + missing.get(0));
        }
        return again.size();
    }

    /** Whether consumers had to make new connections to be given all that was left. */
    public boolean hasReconnected() {
        return shift.reconnections() > 0;
    }

    /** Not known is not nothing. */
    private Map<String, String> left() throws InterruptedException {
        try {
            var left = queues.left();
            var published = settings.outlets().hasTopic() ? topic.left() : 0;
            if (published != 0) {
                left.put(Topic.NAME, published + " for all subscriptions");
            }
            return left;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            failures.add("count", e);
            return Map.of("unknown", "no response");
        }
    }

    /** Ends all clients, whatever they are doing. */
    @Override
    public void close() {
        senders.regulars().interrupt();
        consumers.interrupt();
        try {
            senders.regulars().join(CLOSE_MAX);
            consumers.join(CLOSE_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        endpoint.close();
        clients.close();
    }
}
