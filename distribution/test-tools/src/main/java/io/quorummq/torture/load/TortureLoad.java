/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.torture.history.ClientHistory;
import io.quorummq.torture.history.GroupHistory;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The workload of the fault-injection test: clients of all protocols that keep sending to
 * and receiving from a cluster's queues during any fault, and record their operations and observations in a history.
 * Except for its query methods, this class must be used by a single thread.
 */
public final class TortureLoad implements AutoCloseable {
    /** A message that is held by a client but not counted by its queue is redelivered within this time. */
    private static final Duration QUIET = LoadQueues.LEASE.plusSeconds(2);

    /** Longer than any client needs to find the new leader, and than any lease takes to expire. */
    private static final Duration STUCK = QUIET.multipliedBy(4);

    private static final long DRAIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);
    /** A client that does not stop within this time is considered to be hanging. */
    private static final Duration STOP_MAX = Duration.ofSeconds(90);

    /**
     * Backdates an interruption, because it is reported with a delay and the resent messages were in flight before it.
     */
    private static final long INTERRUPTED_BEFORE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The send rate to the queue with ordered groups, which is not part of the configured rate. */
    private static final double GROUPED_PER_SECOND = 4;

    private static final double GROUPED_THROTTLED_PER_SECOND = 0.5;
    private static final int GROUP_CONSUMERS = 3;

    private final ClientHistory history;
    private final LoadSettings settings;
    private final LongSupplier nanoTime;
    private final LoadClientNames names;
    private final LoadClientFactory clients;
    private final LoadQueues queues;
    private final QueueRewinder rewinding;
    private final Instant began;
    private final OutageTracker outages;
    private final RecentClientFailures failures = new RecentClientFailures();
    private final SendPacer pace;
    private final LoadProducerLauncher senders;
    private final LoadWorkerGroup consumers;
    private final ConsumerControl shift;
    private final LoadConsumerLauncher receivers;
    private final PushEndpoint endpoint;
    private final LoadTopic topic;
    private final SendPacer groupedPace;
    private final RandomGenerator random;

    /**
     * Creates the load without starting it.
     *
     * @param nanoTime the clock of the history
     * @param clock the clock for signing requests
     * @param random determines the behavior of each client
     */
    public TortureLoad(
            ClusterEndpoints access,
            ClientHistory history,
            LoadSettings settings,
            LongSupplier nanoTime,
            InstantSource clock,
            RandomGenerator random) {
        this(access, LoadLogins.of(access.credential()), history, settings, nanoTime, clock, random);
    }

    /** Creates a load whose JMS and core clients use the given logins instead of the credential of the endpoints. */
    public TortureLoad(
            ClusterEndpoints access,
            LoadLogins logins,
            ClientHistory history,
            LoadSettings settings,
            LongSupplier nanoTime,
            InstantSource clock,
            RandomGenerator random) {
        this.history = history;
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.names = new LoadClientNames(Long.toString(clock.millis(), Character.MAX_RADIX));
        this.clients =
                new LoadClientFactory(access, logins, clock, random, new ConnectionLossDetector(this::interrupted));
        this.queues = new LoadQueues(clients.caller());
        this.rewinding = new QueueRewinder(clients.caller(), LoadQueues.ORDERED);
        this.began = clock.instant();
        this.outages = new OutageTracker(nanoTime);
        var witness = new LoadRecorders(history, outages, failures, nanoTime);
        this.pace = new SendPacer(settings.ratePerSecond(), nanoTime);
        this.senders = new LoadProducerLauncher(
                clients, names, settings, pace, witness, random, () -> new LoadWorkerGroup(nanoTime, STOP_MAX));
        this.consumers = new LoadWorkerGroup(nanoTime, STOP_MAX);
        this.shift = new ConsumerControl(consumers, nanoTime);
        this.receivers =
                new LoadConsumerLauncher(clients, names, shift, witness, new SplittableRandom(random.nextLong()));
        this.endpoint = new PushEndpoint(access.cmq().get(0), shift, witness);
        this.topic = new LoadTopic(clients.caller(), endpoint);
        this.groupedPace = new SendPacer(GROUPED_PER_SECOND, nanoTime);
        this.random = random;
    }

    /** Creates the queues and starts all clients. The cluster must be available. */
    public void start() throws Exception {
        queues.create();
        if (settings.outlets().hasQueues()) {
            queues.allowHalfMessages();
            senders.start();
        }
        startConsumers();
        senders.publish();
    }

    /**
     * Starts a producer and competing consumers on a queue with ordered groups. One consumer extends its leases. All
     * nodes must support both features.
     */
    public void startGroups(GroupHistory groups) throws Exception {
        startGroupConsumers(groups);
        var recorders = new LoadRecorders(history, outages, failures, nanoTime);
        var seeds = new SplittableRandom(random.nextLong());
        var producers = senders.permanentWorkers();
        producers.start(
                "http.grouped.s",
                new GroupProducer(clients.caller(), groupedPace, producers, groups, recorders, seeds.split()));
    }

    /**
     * Starts clients that receive and send in one transaction, on the shards of a spread tenant.
     *
     * @param xaLock is held while one of them has an XA transaction
     */
    public void startMovers(Lock xaLock) {
        senders.startMovers(xaLock);
    }

    /** Starts only the consumers of the queue with ordered groups. */
    public void startGroupConsumers(GroupHistory groups) throws Exception {
        queues.createGrouped();
        var recorders = new LoadRecorders(history, outages, failures, nanoTime);
        var seeds = new SplittableRandom(random.nextLong());
        for (var n = 0; n < GROUP_CONSUMERS; n++) {
            consumers.start(
                    "http.grouped.c" + n,
                    new GroupConsumer(n == 0, clients.caller(), shift, groups, recorders, seeds.split()));
        }
    }

    /** Starts only the consumers, to find out which messages are still stored. The cluster must be available. */
    public void startConsumers() throws Exception {
        if (settings.outlets().hasQueues()) {
            receivers.start(settings.ratePerSecond());
        }
        if (settings.outlets().hasTopic()) {
            topic.create();
            receivers.subscribe(settings.ratePerSecond());
        }
    }

    /**
     * Starts additional clients of each kind that retry every send with the same duplicate detection ID until they
     * receive a response.
     *
     * @param node the index of the node that the JMS and core clients try first
     */
    public TemporaryClientGroup repeatSends(int node) throws Exception {
        return senders.repeatSends(clients.nodes().preferring(node));
    }

    /**
     * Starts additional clients that use two-phase commits and retry requests that receive no response.
     *
     * @param node the index of the node that the clients try first
     */
    public TemporaryClientGroup commitInTwoPhases(int node) {
        return senders.commitInTwoPhases(clients.nodes().preferring(node));
    }

    /** Records that a client lost its node, which can happen even without an injected fault. */
    private void interrupted() {
        history.disturbed(history.now() - INTERRUPTED_BEFORE_NANOS);
    }

    /** Records that the named fault is about to disrupt the cluster. Must be called before each of its disruptions. */
    public void faultStarted(String fault) {
        history.faultStarted();
        outages.beginRound(fault);
    }

    /** Records that all protocols are available again, although the fault may not have been repaired yet. */
    public void served() {
        outages.endRound();
    }

    /** Records that the fault has been repaired and all protocols are available. */
    public void faultEnded() {
        served();
        history.faultEnded();
    }

    /** Limits the send rate to the given messages per second, until {@link #sendAsUsual} is called. */
    public void sendAtMost(double perSecond) {
        pace.set(Math.min(perSecond, settings.ratePerSecond()));
        groupedPace.set(GROUPED_THROTTLED_PER_SECOND);
    }

    /** See {@link #sendAtMost}. */
    public void sendAsUsual() {
        pace.set(settings.ratePerSecond());
        groupedPace.set(GROUPED_PER_SECOND);
    }

    /** Returns the outages of each protocol after faults. */
    public OutageTracker outages() {
        return outages;
    }

    public HalfMessageCounts halfMessageCounts() {
        return senders.halfMessageCounts();
    }

    /** Describes how many messages each kind of transaction has moved. Only a spread tenant has such transactions. */
    public List<String> moverCounts() {
        return senders.moverCounts();
    }

    /** Returns the names of the queues that the load sends to. */
    public List<String> queues() {
        return LoadQueues.ALL;
    }

    /** Returns the number of sends acknowledged so far. A send may contain several messages. */
    public long acknowledged() {
        return outages.acknowledged();
    }

    /**
     * Returns the number of acknowledged messages, counting each once regardless of how many subscriptions received it.
     */
    public long messages() {
        return outages.messages();
    }

    /** Returns the protocols without an acknowledged send that began at or after the given time. */
    public List<LoadProtocol> notServedSince(long time) {
        return outages.notServedSince(time);
    }

    /** Returns whether every protocol has an acknowledged send that began at or after the given time. */
    public boolean everyProtocolServedSince(long time) {
        return notServedSince(time).isEmpty();
    }

    /** Makes the endpoint of one topic subscription reject all messages, or accept them again. */
    public void failEndpoint(boolean isFailing) {
        endpoint.failing(isFailing);
    }

    /** Pauses the consumers after their current receive, until {@link #resumeConsumers} is called. */
    public void pauseConsumers() {
        shift.gate().close();
    }

    /** See {@link #pauseConsumers}. */
    public void resumeConsumers() {
        shift.gate().open();
    }

    /** Returns the most recent errors and interruptions that clients encountered. */
    public List<String> lastFailures() {
        return failures.all();
    }

    /**
     * Returns how often a JMS client found its connection or session closed instead of failed over to the new leader.
     */
    public long closedConnections() {
        return failures.closed();
    }

    /** Describes the client and the error that {@link #closedConnections} counted last. */
    public Optional<String> lastClosedConnection() {
        return failures.lastClosed();
    }

    /** Returns the total number of errors and interruptions that clients encountered. */
    public long failures() {
        return failures.count();
    }

    /** Fails if a client has died, so that a long run does not continue without it. */
    public void requireNoDeaths() {
        senders.permanentWorkers().requireNoDeaths();
        consumers.requireNoDeaths();
    }

    /**
     * Stops all producers after their current operations.
     *
     * @throws LoadFailure if a producer hangs or has died
     */
    public void stopSending() throws InterruptedException {
        outages.endRound();
        senders.permanentWorkers().stop();
    }

    /**
     * Lets the consumers receive and delete all remaining messages, until the queues report no visible, leased or
     * delayed messages and no more arrive, and then stops them. If messages remain undelivered for a long time, all
     * consumers reconnect, because a JMS client may have lost track of messages that it prefetched before its node
     * failed.
     *
     * @throws LoadFailure if draining takes longer than the given time, or if a consumer hangs or has died
     */
    public void drain(Duration max) throws InterruptedException {
        shift.drain();
        var end = nanoTime.getAsLong() + max.toNanos();
        while (!remainingMessages().isEmpty() || shift.sinceReceived().compareTo(QUIET) < 0) {
            consumers.requireNoDeaths();
            if (shift.sinceReceived().compareTo(STUCK) > 0 && shift.reconnections() == 0) {
                failures.add(
                        "drain",
                        new LoadFailure("reconnecting the consumers because these messages are not being delivered: "
                                + remainingMessages()));
                shift.reconnect();
            }
            if (nanoTime.getAsLong() - end > 0) {
                throw new LoadFailure("after " + max.toSeconds() + " s the queues still report " + remainingMessages()
                        + ", and the last message was received "
                        + shift.sinceReceived().toMillis() + " ms ago; last failures: " + lastFailures());
            }
            consumers.pause(DRAIN_POLL_NANOS);
        }
        consumers.stop();
    }

    /**
     * Makes one queue retain all messages for {@link #rewind}. Must be called
     * before {@link #start}.
     */
    public void keepForRewind() throws Exception {
        queues.create();
        rewinding.enableRetention();
    }

    /** Records that the cluster may have deleted the messages that it has retained so far for {@link #rewind}. */
    public void excuseRetainedMessages() {
        history.mayBeUnretained(names::isOfOrdered);
    }

    /** Rewinds one queue so that all messages from this load are redelivered. The load must have been drained. */
    public void rewind() throws Exception {
        rewinding.rewindTo(began);
    }

    /**
     * Consumes the messages that are redelivered after {@link #rewind}, even if another load sent them. Fails if an
     * acknowledged message is missing.
     */
    public int consumeRewound() throws Exception {
        var again = rewinding.takeAll();
        var missing = history.missing(names::isOfOrdered, again);
        if (!missing.isEmpty()) {
            throw new LoadFailure(missing.size()
                    + " acknowledged messages were not redelivered after a rewind, such as " + missing.get(0));
        }
        return again.size();
    }

    /** Returns whether the consumers had to reconnect to receive all remaining messages. */
    public boolean hasReconnected() {
        return shift.reconnections() > 0;
    }

    /**
     * Returns the remaining messages by destination. If the counts are unavailable, the result is not empty, so that
     * this is not mistaken for drained queues.
     */
    private Map<String, String> remainingMessages() throws InterruptedException {
        try {
            var left = queues.remainingMessages();
            var published = settings.outlets().hasTopic() ? topic.remainingMessages() : 0;
            if (published != 0) {
                left.put(LoadTopic.NAME, published + " for all subscriptions");
            }
            return left;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            failures.add("count", e);
            return Map.of("unknown", "no response");
        }
    }

    /** Stops all clients immediately. */
    @Override
    public void close() {
        senders.permanentWorkers().interrupt();
        consumers.interrupt();
        try {
            senders.permanentWorkers().join(CLOSE_MAX);
            consumers.join(CLOSE_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        endpoint.close();
        clients.close();
    }
}
