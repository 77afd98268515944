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
import java.util.concurrent.Callable;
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

    private static final int TWO_PHASE_SENDERS = 3;

    private final Access access;
    private final History history;
    private final LoadSettings settings;
    private final LongSupplier nanoTime;
    private final RandomGenerator random;
    private final Names names;
    private final Clients clients;
    private final Queues queues;
    private final Rewinding rewinding;
    private final Instant began;
    private final Silences silences;
    private final LastFailures failures = new LastFailures();
    private final HalfCounts halves = new HalfCounts();
    private final Witness witness;
    private final Pace pace;
    private final Workers senders;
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
        this.random = random;
        this.names = new Names(Long.toString(clock.millis(), Character.MAX_RADIX));
        this.clients = new Clients(access, clock, random, new Interruptions(this::interrupted));
        this.queues = new Queues(clients.caller());
        this.rewinding = new Rewinding(clients.caller(), Queues.ORDERED);
        this.began = clock.instant();
        this.silences = new Silences(nanoTime);
        this.witness = new Witness(history, silences, failures, nanoTime);
        this.pace = new Pace(settings.ratePerSecond(), nanoTime);
        this.senders = new Workers(nanoTime, STOP_MAX);
        this.consumers = new Workers(nanoTime, STOP_MAX);
        this.shift = new Shift(consumers, nanoTime);
        this.receivers = new Receivers(clients, names, shift, witness, random());
        this.endpoint = new PushEndpoint(access.cmq().get(0), shift, witness);
        this.topic = new Topic(clients.caller(), endpoint);
    }

    /** Makes the queues, and lets all clients go to work; the cluster serves. */
    public void start() throws Exception {
        queues.create();
        if (settings.outlets().hasQueues()) {
            sendToQueues();
        }
        startConsumers();
        if (settings.outlets() == Outlets.TOPIC) {
            for (int team = 0; team < settings.publishersPerKind(); team++) {
                publish(team, Mix.PUBLISHED_IN_BULK_BY_HTTP, Mix.PUBLISHED_IN_BULK);
            }
        } else if (settings.outlets() == Outlets.ALL) {
            publish(0, Mix.PUBLISHED_BY_HTTP, Mix.SHARED_BY_JMS);
        }
    }

    private void sendToQueues() throws Exception {
        if (queues.allowHalfMessages()) {
            var name = "half." + names.run();
            var length = settings.bodyLength();
            senders.start(
                    name, new HalfSender(name, clients.caller(), length, pace, senders, witness, random(), halves));
        }
        var delayed = new Mix(0, 20, 0, 8, settings.delaySecondsMin(), settings.delaySecondsMax());
        for (var protocol : Protocol.values()) {
            for (int n = 1; n <= settings.sendersPerProtocol(); n++) {
                send(protocol, Queues.SHARED, n, protocol == Protocol.HTTP ? Mix.SHARED_BY_HTTP : Mix.SHARED_BY_JMS);
            }
            send(protocol, Queues.ORDERED, 1, Mix.IN_ORDER);
            for (int n = 1; n <= settings.delayedPerProtocol(); n++) {
                send(protocol, Queues.LATER, n, delayed);
            }
        }
        send(Protocol.HTTP, Queues.LEASED, 1, Mix.SINGLE);
    }

    /** To subscriptions that exist. */
    private void publish(int team, Mix byHttp, Mix byJms) {
        publish(Protocol.HTTP, 2 * team + 1, byHttp);
        publish(Protocol.HTTP, 2 * team + 2, byHttp, "blue", "red");
        publish(Protocol.CORE, team + 1, byJms, "red");
        publish(Protocol.AMQP, team + 1, byJms, "blue");
        publish(Protocol.OPENWIRE, team + 1, byJms, "green");
    }

    private void publish(Protocol protocol, int number, Mix mix, String... tags) {
        send(protocol, Outlet.topic(Topic.NAME, List.of(tags)), number, mix);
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

    private void send(Protocol protocol, String queue, int number, Mix mix) {
        send(protocol, Outlet.queue(queue), number, mix);
    }

    private void send(Protocol protocol, Outlet outlet, int number, Mix mix) {
        var name = names.client(protocol, outlet.name(), "s", number);
        var client = clients.sending(protocol, outlet);
        senders.start(
                name, new Sender(name, protocol, client, mix, settings.bodyLength(), pace, senders, witness, random()));
    }

    /** Lets clients of each kind go to work, beside all others, that repeat each send under its duplicate id until it is answered. */
    public Guests repeatSends() throws Exception {
        var guests = new Guests(new Workers(nanoTime, STOP_MAX));
        for (var protocol : Protocol.values()) {
            repeatSends(
                    guests, protocol, protocol.label(), () -> clients.sending(protocol, Outlet.queue(Queues.SHARED)));
        }
        repeatSends(guests, Protocol.CORE, "api", () -> clients.sendingByCoreApi(Queues.SHARED));
        return guests;
    }

    private void repeatSends(Guests guests, Protocol protocol, String kind, Callable<SendingClient> maker)
            throws Exception {
        var name = kind + ".r" + guests.number() + "." + names.run();
        var client = new ImpatientClient(List.of(maker.call(), maker.call()), guests);
        guests.start(
                name,
                workers -> new Sender(
                        name, protocol, client, Mix.ONCE, settings.bodyLength(), pace, workers, witness, random()));
    }

    /** Lets clients go to work, beside all others, that commit in two phases, and repeat what is not answered. */
    public Guests commitInTwoPhases() {
        var guests = new Guests(new Workers(nanoTime, STOP_MAX));
        for (var n = 1; n <= TWO_PHASE_SENDERS; n++) {
            var name = "xa" + n + ".r" + guests.number() + "." + names.run();
            var links = List.of(new XaLink(access), new XaLink(access));
            guests.start(
                    name,
                    workers -> new TwoPhaseSender(
                            name,
                            links,
                            Queues.SHARED,
                            settings.bodyLength(),
                            pace,
                            workers,
                            witness,
                            random(),
                            guests));
        }
        return guests;
    }

    /** A client lost its node, be it that nobody broke anything. */
    private void interrupted() {
        history.disturbed(history.now() - INTERRUPTED_BEFORE_NANOS);
    }

    private RandomGenerator random() {
        return new SplittableRandom(random.nextLong());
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
        return halves;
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

    /**
     * Lets all senders end after what they are doing.
     *
     * @throws LoadFailure if one hangs, or has died
     */
    public void stopSending() throws InterruptedException {
        silences.settle();
        senders.stop();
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
                failures.add("drain", new LoadFailure("consumers hold back " + left() + " and make new connections"));
                shift.reconnect();
            }
            if (nanoTime.getAsLong() - end > 0) {
                throw new LoadFailure("after " + max.toSeconds() + " s the queues still count " + left()
                        + ", and the last message came " + shift.sinceReceived().toMillis() + " ms ago; last failures: "
                        + lastFailures());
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
        return rewinding.takeAll(again -> history.missing(names::isOfOrdered, again));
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
            return Map.of("unknown", "not answered");
        }
    }

    /** Ends all clients, whatever they are doing. */
    @Override
    public void close() {
        senders.interrupt();
        consumers.interrupt();
        try {
            senders.join(CLOSE_MAX);
            consumers.join(CLOSE_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        endpoint.close();
        clients.close();
    }
}
