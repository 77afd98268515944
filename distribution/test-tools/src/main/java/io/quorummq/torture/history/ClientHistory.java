/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static io.quorummq.torture.history.DisruptionPeriods.NEVER;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe record of the operations that clients performed and the results that they observed. A send that was not
 * acknowledged has an unknown outcome: the message may or may not be received. A message whose send failed, was
 * retried, or overlapped a disruption may be stored twice, because clients resend automatically, unless it has a
 * duplicate detection ID.
 *
 * <p>The history takes about 125 bytes for each message that was received once. Bodies and names are not stored.
 */
public final class ClientHistory {
    /**
     * Only this share of a lease is relied on, because the cluster's clock may run slightly faster than ours while it
     * is being adjusted, and a protocol may use different time units.
     */
    private static final int LEASE_CERTAIN_PERCENT = 90;

    private static final Duration LEASE_UNCERTAIN = Duration.ofMillis(500);

    private final LongSupplier nanoTime;
    private final long start;
    private final MessageHistories lives = new MessageHistories();
    private final Map<String, TransactionHistory> transactions = new ConcurrentHashMap<>();
    private final Map<String, String> clients = new ConcurrentHashMap<>();
    private final DisruptionPeriods disturbances = new DisruptionPeriods();
    private final DeliveryOrderChecker order = new DeliveryOrderChecker();
    private final UnexpectedMessages aliens = new UnexpectedMessages();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong deleted = new AtomicLong();
    private final Set<String> unretained = ConcurrentHashMap.newKeySet();
    private volatile long backup = NEVER;

    /** Creates a history that takes all times from the given monotonic clock. */
    public ClientHistory(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.start = nanoTime.getAsLong();
    }

    /** Returns the current time in nanoseconds, as expected by {@link #received}. */
    public long now() {
        return nanoTime.getAsLong() - start;
    }

    /** Records a send. Must be called before the send begins, and again before each retry of the same message. */
    public void sending(SendDescriptor sent) {
        var now = now();
        var due = now + Math.max(0, sent.delay().minus(sent.earlyMax()).toNanos());
        var life = new MessageHistory(sent, now, due, transaction(sent.transaction()));
        var before = lives.producer(sent.producer()).add(sent.sequence(), life);
        if (before != null) {
            before.sendingAgain();
        }
    }

    private @Nullable TransactionHistory transaction(@Nullable String name) {
        return name == null ? null : transactions.computeIfAbsent(name, TransactionHistory::new);
    }

    /**
     * Records a commit request, after which the transaction's messages may be received. Must be called before the
     * commit.
     */
    public void committing(String transaction) {
        transactions.computeIfAbsent(transaction, TransactionHistory::new).committing(now());
    }

    /** Records that the send or the commit was acknowledged. From now on, the message must not be lost. */
    public void acknowledged(String name) {
        if (lives.get(name).acknowledged(now())) {
            acknowledged.incrementAndGet();
        }
    }

    /**
     * Records that the message was sent without requesting an acknowledgment, and that a later send over the same
     * connection has now been acknowledged. The message may have been rejected unnoticed, but if it is received, it
     * must be in order.
     */
    public void streamed(String name) {
        lives.get(name).streamed(now());
    }

    /**
     * Records that the send failed or that its outcome will never be known. This counts as a disruption even if no
     * fault was injected, because other clients may have been affected too.
     */
    public void failed(String name) {
        var now = now();
        disturbances.add(lives.get(name).failed(now), now);
    }

    /**
     * Records that the sender rolled the message back before requesting a commit. Whatever the outcome of the rollback,
     * the message must never be received.
     */
    public void rolledBack(String name) {
        lives.get(name).rolledBack(now());
    }

    /** Records that a fault is being injected, from now until {@link #faultEnded}. May be called again in between. */
    public void faultStarted() {
        disturbances.begin(now());
    }

    /** Records that the cluster is available again. */
    public void faultEnded() {
        disturbances.end(now());
    }

    /**
     * Records an unplanned disruption since the given time, for example a rejected client or a spontaneous leader
     * change. It may be reported late, because the history is checked only at the end.
     */
    public void disturbed(long since) {
        disturbances.add(since, now());
    }

    /**
     * Records that the cluster was restored from a backup that began at the given time. Messages acknowledged after
     * that time may be lost.
     */
    public void restored(long backupBegan) {
        backup = backupBegan;
    }

    /**
     * Records that an exclusive, single-threaded consumer has connected. From now on, its first deliveries must be in
     * the order in which each producer sent them. Must be called again after the consumer has lost its connection or a
     * response.
     */
    public void ordered(String consumer) {
        order.connected(consumer, now());
    }

    /**
     * Records a delivery.
     *
     * @param by the client that received the message
     * @param asked when the client began the request; the broker may have made its decision at any time between
     *     then and the response
     * @param lease how long no other client may receive the message, if it was pulled; null if it was pushed to a
     *     session
     */
    public void received(String by, String name, long asked, @Nullable Duration lease) {
        var now = now();
        var life = lives.find(name);
        if (life.isEmpty()) {
            aliens.unexpected(by, name, now);
        } else if (life.get()
                .received(clientNamed(by), asked, now, lease == null ? NEVER : leasedUntil(asked, lease))) {
            received.incrementAndGet();
            MessageHistories.MessagePosition.of(name).ifPresent(message -> order.received(by, message));
        }
    }

    /** Interns the client name, so that there is one string per client rather than per message. */
    private String clientNamed(String by) {
        return clients.computeIfAbsent(by, name -> name);
    }

    private static long leasedUntil(long asked, Duration lease) {
        var certain = lease.multipliedBy(LEASE_CERTAIN_PERCENT).dividedBy(100).minus(LEASE_UNCERTAIN);
        return asked + Math.max(0, certain.toNanos());
    }

    /** Records a delivery with a body that no producer can have sent. */
    public void corrupt(String by, String text) {
        aliens.corrupt(by, text, now());
    }

    /**
     * Records that the messages may be deleted from now on. Must be called before a delete or an acknowledgment of a
     * delivery begins.
     */
    public void deleting(String by, Collection<String> names) {
        var now = now();
        names.forEach(name -> lives.find(name).ifPresent(life -> life.deleting(name, by, now)));
    }

    /** Records that the delete was acknowledged. Requests that begin from now on must not receive the messages. */
    public void deleted(String by, Collection<String> names) {
        var now = now();
        names.forEach(name -> lives.find(name).ifPresent(life -> life.deleted(name, by, now)));
        deleted.addAndGet(names.size());
    }

    /**
     * Records that the delete was rejected, and had no effect, because the client no longer holds the messages. Only
     * clients that do not retry automatically may report this.
     */
    public void deleteRejected(String by, Collection<String> names) {
        var now = now();
        names.forEach(name -> lives.find(name).ifPresent(life -> life.refused(name, by, now)));
    }

    /**
     * Records that other clients may receive the messages from now on. Must be called before a client releases messages
     * or begins to change their lease.
     */
    public void releasing(String by, Collection<String> names) {
        var now = now();
        names.forEach(name -> lives.find(name).ifPresent(life -> life.releasing(name, by, now)));
    }

    /**
     * Records that a lease change requested at the given time was acknowledged, so the client holds the message for
     * longer.
     */
    public void leaseChanged(String by, String name, long asked, Duration lease) {
        lives.find(name).ifPresent(life -> life.leaseChanged(name, by, leasedUntil(asked, lease)));
    }

    /** Records that the message was deleted with a receipt handle although the broker had issued a newer one. */
    public void staleHandleAccepted(String name) {
        lives.find(name).ifPresent(MessageHistory::staleHandleAccepted);
    }

    /** Records that the messages that the matching producers have sent so far may no longer be retained for a rewind. */
    public void mayBeUnretained(Predicate<String> producers) {
        lives.each((name, life) -> {
            if (producers.test(name)) {
                unretained.add(name);
            }
        });
    }

    /** Returns the acknowledged and retained messages of the matching producers that are not in the given set. */
    public List<String> missing(Predicate<String> producers, Set<String> among) {
        var missing = new ArrayList<String>();
        lives.each((name, life) -> {
            if (life.isAcknowledged() && producers.test(name) && !among.contains(name) && !unretained.contains(name)) {
                missing.add(name);
            }
        });
        return missing;
    }

    /** Returns the number of messages acknowledged so far. */
    public long acknowledgements() {
        return acknowledged.get();
    }

    /** Returns the number of distinct messages received so far. */
    public long receptions() {
        return received.get();
    }

    /** Returns the clients that have received at least one message. */
    public Set<String> receivers() {
        return Set.copyOf(clients.keySet());
    }

    /** Returns the number of deletes acknowledged so far. */
    public long deletes() {
        return deleted.get();
    }

    /**
     * Checks the history and returns the result. Must be called after the load has stopped and all remaining messages
     * have been received and deleted.
     */
    public HistoryCheckResult check() {
        return new HistoryChecker(lives, disturbances, order, aliens, backup).verdict();
    }
}
