/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static io.quorummq.torture.history.Disturbances.NEVER;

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
 * What clients were told and what they saw, told by many threads. A send that was not acknowledged has an unknown outcome: it
 * may be received or not. A message whose send failed, was repeated, or lasted while something was broken may be stored
 * twice, as clients send again on their own, unless it carries a duplicate id.
 *
 * <p>About 125 bytes for each message that was received once; bodies and names are not kept.
 */
public final class History {
    /** The cluster's clock may be a little faster than ours while it is drawn, and a protocol may count in other units. */
    private static final int LEASE_CERTAIN_PERCENT = 90;

    private static final Duration LEASE_UNCERTAIN = Duration.ofMillis(500);

    private final LongSupplier nanoTime;
    private final long start;
    private final Lives lives = new Lives();
    private final Map<String, Transaction> transactions = new ConcurrentHashMap<>();
    private final Map<String, String> clients = new ConcurrentHashMap<>();
    private final Disturbances disturbances = new Disturbances();
    private final Order order = new Order();
    private final Aliens aliens = new Aliens();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong deleted = new AtomicLong();
    private volatile long backup = NEVER;

    /** All times are of this clock, which never goes back. */
    public History(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.start = nanoTime.getAsLong();
    }

    /** The time to give to {@link #received}, in nanoseconds. */
    public long now() {
        return nanoTime.getAsLong() - start;
    }

    /** To be called before the send begins, and once more before its sender sends the same message again. */
    public void sending(Sent sent) {
        var now = now();
        var due = now + Math.max(0, sent.delay().minus(sent.earlyMax()).toNanos());
        var life = new Life(sent, now, due, transaction(sent.transaction()));
        var before = lives.producer(sent.producer()).add(sent.sequence(), life);
        if (before != null) {
            before.sendingAgain();
        }
    }

    private @Nullable Transaction transaction(@Nullable String name) {
        return name == null ? null : transactions.computeIfAbsent(name, Transaction::new);
    }

    /** To be called before a transaction is committed: what was sent in it may be received from now on. */
    public void committing(String transaction) {
        transactions.computeIfAbsent(transaction, Transaction::new).committing(now());
    }

    /** The send, or the commit, was acknowledged: from now on the message must not be lost. */
    public void acknowledged(String name) {
        if (lives.get(name).acknowledged(now())) {
            acknowledged.incrementAndGet();
        }
    }

    /**
     * The message was sent without asking for an acknowledgement, and a later send over the same connection has now been
     * acknowledged. It may have been rejected unnoticed, but if it is received, it must be in order.
     */
    public void streamed(String name) {
        lives.get(name).streamed(now());
    }

    /**
     * The send failed, or its outcome will never be known. If nobody broke anything something is broken nevertheless, and
     * other clients may have noticed it, too.
     */
    public void failed(String name) {
        var now = now();
        disturbances.add(lives.get(name).failed(now), now);
    }

    /** Its sender gave it up before it asked for a commit, however that ends: it must never be received. */
    public void withdrawn(String name) {
        lives.get(name).withdrawn(now());
    }

    /** Something is broken on purpose from now on, until {@link #healed}; may be called again in between. */
    public void broken() {
        disturbances.begin(now());
    }

    /** The cluster serves again. */
    public void healed() {
        disturbances.end(now());
    }

    /**
     * Something was not in order since then, for instance because a client was refused, or another node came to lead
     * without being made to. May be told late: it is judged in the end.
     */
    public void disturbed(long since) {
        disturbances.add(since, now());
    }

    /** The cluster was restored from a backup whose making began then: what was acknowledged later may be lost. */
    public void restored(long backupBegan) {
        backup = backupBegan;
    }

    /**
     * This consumer, which is alone on its queue and used by one thread, connects: from now on what it receives first is
     * to come in the order in which its producers sent it. To be called again when it lost its connection or an answer.
     */
    public void ordered(String consumer) {
        order.connected(consumer, now());
    }

    /**
     * The message was handed out.
     *
     * @param by which client it was handed to
     * @param asked when the client began to ask for it; what is answered later may have been decided earlier
     * @param lease for how long nobody else may get it, if it was pulled; null if it was pushed to a session
     */
    public void received(String by, String name, long asked, @Nullable Duration lease) {
        var now = now();
        var life = lives.find(name);
        if (life.isEmpty()) {
            aliens.unexpected(by, name, now);
        } else if (life.get()
                .received(clientNamed(by), asked, now, lease == null ? NEVER : leasedUntil(asked, lease))) {
            received.incrementAndGet();
            Lives.Position.of(name).ifPresent(message -> order.received(by, message));
        }
    }

    /** One text for each client, not for each message. */
    private String clientNamed(String by) {
        return clients.computeIfAbsent(by, name -> name);
    }

    private static long leasedUntil(long asked, Duration lease) {
        var certain = lease.multipliedBy(LEASE_CERTAIN_PERCENT).dividedBy(100).minus(LEASE_UNCERTAIN);
        return asked + Math.max(0, certain.toNanos());
    }

    /** Something was handed out that no sender can have sent. */
    public void corrupt(String by, String text) {
        aliens.corrupt(by, text, now());
    }

    /** To be called before a delete, or the acknowledgement of a delivery, begins: the message may be gone now. */
    public void deleting(String by, Collection<String> names) {
        var now = now();
        names.forEach(name -> lives.find(name).ifPresent(life -> life.deleting(name, by, now)));
    }

    /** The delete was acknowledged: whoever asks from now on may not be given the message. */
    public void deleted(String by, Collection<String> names) {
        var now = now();
        names.forEach(name -> lives.find(name).ifPresent(life -> life.deleted(name, by, now)));
        deleted.addAndGet(names.size());
    }

    /**
     * The delete was refused, because the client does not hold the message any more: it did not delete it. To be told only
     * by a client that does not ask twice by its own doing.
     */
    public void deleteRefused(String by, Collection<String> names) {
        var now = now();
        names.forEach(name -> lives.find(name).ifPresent(life -> life.refused(name, by, now)));
    }

    /** To be called before a client gives messages back, or begins to change their lease: others may get them now. */
    public void releasing(String by, Collection<String> names) {
        var now = now();
        names.forEach(name -> lives.find(name).ifPresent(life -> life.releasing(name, by, now)));
    }

    /** The change of the lease was acknowledged, which the client began to ask for then: it holds the message for longer. */
    public void leaseChanged(String by, String name, long asked, Duration lease) {
        lives.find(name).ifPresent(life -> life.leaseChanged(name, by, leasedUntil(asked, lease)));
    }

    /** The message was deleted by a handle although the broker had given out a newer one. */
    public void staleHandleAccepted(String name) {
        lives.find(name).ifPresent(Life::staleHandleAccepted);
    }

    /** The messages of these producers that were acknowledged, and are not among those. */
    public List<String> missing(Predicate<String> producers, Set<String> among) {
        var missing = new ArrayList<String>();
        lives.each((name, life) -> {
            if (life.isAcknowledged() && producers.test(name) && !among.contains(name)) {
                missing.add(name);
            }
        });
        return missing;
    }

    /** How many messages were acknowledged so far. */
    public long acknowledgements() {
        return acknowledged.get();
    }

    /** How many different messages were received so far. */
    public long receptions() {
        return received.get();
    }

    /** The clients that have received anything so far. */
    public Set<String> receivers() {
        return Set.copyOf(clients.keySet());
    }

    /** How many deletes were acknowledged so far. */
    public long deletes() {
        return deleted.get();
    }

    /** What it comes to, once the load was ended and the queues were drained: all that is left was received and deleted. */
    public Verdict verdict() {
        return new Judge(lives, disturbances, order, aliens, backup).verdict();
    }
}
