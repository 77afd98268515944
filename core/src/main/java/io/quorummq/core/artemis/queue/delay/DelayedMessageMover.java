/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.queue.delay.DelayDestinations.Destination;
import io.quorummq.core.artemis.queue.delay.DeliveryPlanner.DeliveryPlan;
import io.quorummq.core.artemis.queue.delay.DurableCommit.StoreStoppedException;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.storage.message.DelayTicket;
import io.quorummq.core.delay.DelayIndex;
import io.quorummq.core.delay.DelayMeter;
import io.quorummq.core.delay.TimingWheel;
import io.quorummq.core.delay.TimingWheel.Bucket;
import io.quorummq.core.queue.MessageEnd;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves delayed messages out of the delay buckets (internal queues) in which they wait, to their destination queues or
 * to other buckets. The copy to the destination and the acknowledgement in the bucket are in one transaction, so after
 * a crash at any point the message is in exactly one place.
 */
final class DelayedMessageMover {
    private static final Logger LOG = LoggerFactory.getLogger(DelayedMessageMover.class);

    private final AtomicLong rewrites = new AtomicLong();

    private final ActiveMQServer server;
    private final DelayDestinations destinations;
    private final BucketRegistry buckets;
    private final DelayIndex index;
    private final BucketAccounting accounting;
    private final DelayMeter meter;
    private final DeliveryPlanner planner;
    private final InstantSource clock;
    private volatile @Nullable DurableCommit current;
    private volatile boolean stopped;

    DelayedMessageMover(
            ActiveMQServer server,
            DelayDestinations destinations,
            BucketRegistry buckets,
            DelayIndex index,
            DelayMeter meter,
            DeliveryPlanner planner,
            InstantSource clock) {
        this.server = server;
        this.destinations = destinations;
        this.buckets = buckets;
        this.index = index;
        this.accounting = new BucketAccounting(index, destinations, planner);
        this.meter = meter;
        this.planner = planner;
        this.clock = clock;
    }

    /**
     * Delivers, moves or deletes each message as planned, in the given order, and returns when the result is durable.
     *
     * @return the messages that could not be moved and remain in their buckets
     */
    List<BucketEntry> move(List<BucketEntry> batch) {
        return move(batch, true, new HashSet<>());
    }

    /**
     * Works like {@link #move(List)}.
     *
     * @param delivers whether due messages go to their queues rather than to a finer bucket
     * @param full the destinations whose messages are not tried; those that turn out to be full are added
     */
    List<BucketEntry> move(List<BucketEntry> batch, boolean delivers, Set<List<Long>> full) {
        var byFull = batch.stream()
                .collect(Collectors.partitioningBy(
                        waiting -> full.contains(waiting.ticket().queues())));
        var stuck = new ArrayList<>(byFull.getOrDefault(true, List.of()));
        var others = byFull.getOrDefault(false, List.of());
        try {
            if (!others.isEmpty()) {
                moveTogether(others, delivers);
            }
            return stuck;
        } catch (StoreStoppedException e) {
            throw e;
        } catch (Exception e) {
            LOG.debug("Failed to move {} delayed messages as a batch; moving them one at a time", others.size(), e);
        }
        stuck.addAll(moveEach(others, delivers, full));
        return stuck;
    }

    private List<BucketEntry> moveEach(List<BucketEntry> batch, boolean delivers, Set<List<Long>> full) {
        var stuck = new ArrayList<BucketEntry>();
        Exception reason = null;
        for (var waiting : batch) {
            if (full.contains(waiting.ticket().queues())) {
                stuck.add(waiting);
                continue;
            }
            try {
                moveTogether(List.of(waiting), delivers);
            } catch (StoreStoppedException e) {
                throw e;
            } catch (Exception e) {
                stuck.add(waiting);
                reason = reason == null ? e : reason;
                if (e instanceof ActiveMQAddressFullException) {
                    full.add(waiting.ticket().queues());
                }
            }
        }
        if (reason != null) {
            var first = stuck.get(0);
            LOG.error(
                    "Failed to move {} delayed messages (the first has id {} and is due at {}) out of"
                            + " {}; will retry",
                    stuck.size(),
                    first.ticket().firstId(),
                    first.ticket().due(),
                    first.bucket().getName(),
                    reason);
        }
        return stuck;
    }

    private void moveTogether(List<BucketEntry> batch, boolean delivers) throws Exception {
        var now = clock.millis();
        inOneTransaction(tx -> settle(
                batch,
                waiting -> planner.plan(
                        now,
                        waiting.ticket(),
                        waiting.ref().getMessage(),
                        _ -> delivers && waiting.ticket().due() <= now),
                now,
                Long.MAX_VALUE,
                tx));
    }

    /** Delivers these messages to the given queue before they are due, and returns when that is durable. */
    void deliverEarly(List<BucketEntry> messages, long queueId) {
        var now = clock.millis();
        Function<BucketEntry, DeliveryPlan> decide =
                waiting -> planner.plan(now, waiting.ticket(), waiting.ref().getMessage(), id -> id == queueId);
        try {
            inOneTransaction(tx -> settle(messages, decide, now, now, tx));
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("failed to deliver delayed messages of queue " + queueId + " early", e);
        }
    }

    /** Removes the given queue from the destinations of these messages, and returns when that is durable. */
    void withdraw(List<BucketEntry> messages, long queueId, MessageEnd end, TransactionalWork first) {
        var isShared =
                messages.stream().anyMatch(waiting -> waiting.ticket().queues().size() > 1);
        try {
            inOneTransaction(tx -> {
                ((DelayAwareMirror.Move) tx).mirroring(first);
                settle(
                        messages,
                        waiting -> planWithout(queueId, end, waiting.ticket()),
                        clock.millis(),
                        Long.MAX_VALUE,
                        tx);
            });
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("failed to delete delayed messages of queue " + queueId, e);
        }
        if (isShared) {
            rewrites.incrementAndGet();
        }
    }

    long rewrites() {
        return rewrites.get();
    }

    private DeliveryPlan planWithout(long queueId, MessageEnd end, DelayTicket ticket) {
        var stay = planner.liveQueueIds(ticket).stream()
                .filter(id -> id != queueId)
                .toList();
        return new DeliveryPlan(List.of(), stay, Map.of(queueId, end));
    }

    /** A delivered message becomes visible by the given time at the latest. */
    private void settle(
            List<BucketEntry> messages,
            Function<BucketEntry, DeliveryPlan> decide,
            long now,
            long visibleBy,
            Transaction tx)
            throws Exception {
        var plans = new ArrayList<DeliveryPlan>();
        for (var waiting : messages) {
            var plan = decide.apply(waiting);
            put(waiting, plan, now, visibleBy, tx);
            plans.add(plan);
        }
        for (var i = 0; i < messages.size(); i++) {
            take(messages.get(i), plans.get(i), tx);
        }
    }

    private void inOneTransaction(TransactionalWork work) throws Exception {
        if (stopped || !server.isStarted()) {
            throw new StoreStoppedException(null);
        }
        var commit = new DurableCommit(server);
        current = commit;
        try (commit) {
            var tx = new DelayAwareMirror.Move(storage());
            try {
                work.in(tx);
            } catch (Exception e) {
                tx.rollback();
                throw e;
            }
            tx.commit();
        }
        if (stopped) {
            commit.abort();
        }
        commit.await();
    }

    /** Stops the mover, so that {@link #move} no longer waits for the writes that it has submitted. */
    void stop() {
        stopped = true;
        var waitedFor = current;
        if (waitedFor != null) {
            waitedFor.abort();
        }
    }

    private void put(BucketEntry waiting, DeliveryPlan plan, long now, long visibleBy, Transaction tx)
            throws Exception {
        var ticket = waiting.ticket();
        var original = waiting.ref().getMessage();
        if (!plan.deliver().isEmpty()) {
            deliver(plan.deliver(), original, ticket, Math.min(ticket.due(), visibleBy), tx);
        }
        if (!plan.stay().isEmpty()) {
            var rest = new DelayTicket(
                    ticket.firstId(),
                    ticket.shownId(),
                    ticket.due(),
                    ticket.deliveries(),
                    ticket.firstReceived(),
                    plan.stay());
            store(copyOf(original), rest, nextBucket(waiting, rest, now), tx);
        }
        if (MirrorIds.isRecorded(original)) {
            mirrorRemovals(original, ticket, plan, tx);
        }
    }

    /** A message that has only lost one of its queues stays behind the earlier messages of its bucket. */
    private Bucket nextBucket(BucketEntry waiting, DelayTicket rest, long now) {
        var source = waiting.bucket().bucket();
        var wake = planner.wakeTime(rest, waiting.ref().getMessage());
        if (rest.queues().size() < waiting.ticket().queues().size()
                && source.covers(wake)
                && source.visitAt(wake) > now) {
            return source;
        }
        return source.towards(TimingWheel.nextBucket(wake, now), wake);
    }

    /** Acknowledges the message at the mirrors for each queue that will never get it. */
    private void mirrorRemovals(Message message, DelayTicket ticket, DeliveryPlan plan, Transaction tx) {
        var dropped = new HashSet<>(ticket.queues());
        dropped.removeAll(plan.keeping());
        dropped.stream()
                .flatMap(id -> destinations.find(id).stream())
                .map(destination -> MessageReference.Factory.createReference(message, destination.queue()))
                .forEach(ref -> server.getPostOffice().preAcknowledge(tx, ref, AckReason.KILLED));
    }

    /**
     * Acknowledges the message in its bucket. This must come after everything else in the transaction that can fail,
     * because Artemis skips the message from now on, even after a rollback.
     */
    private void take(BucketEntry waiting, DeliveryPlan plan, Transaction tx) throws Exception {
        var ticket = waiting.ticket();
        var message = waiting.ref().getMessage();
        waiting.bucket().acknowledge(tx, waiting.ref(), AckReason.NORMAL, null, false);
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterCommit(Transaction committed) {
                accounting.taken(waiting.bucket().bucket(), ticket, message, plan);
                if (!plan.stay().isEmpty()) {
                    meter.recordMove();
                } else if (!plan.deliver().isEmpty()) {
                    meter.delivered(Math.max(0, clock.millis() - ticket.due()));
                }
            }
        });
    }

    private StorageManager storage() {
        return server.getStorageManager();
    }

    private void deliver(List<Destination> to, Message original, DelayTicket ticket, long due, Transaction tx)
            throws Exception {
        for (var destination : to) {
            if (destination.drops()) {
                throw new ActiveMQAddressFullException(
                        "queue " + destination.queue().getName() + " is full and would drop the message");
            }
        }
        var copy = copyOf(original);
        DelayTicket.detachFrom(copy);
        if (copy.getScheduledDeliveryTime() > due) {
            // The delivery is early, or an earlier release has stored a relative delay, which would start again in
            // every copy.
            copy.setScheduledDeliveryTime(due);
            MessageEncoding.update(copy);
        }
        to.forEach(destination -> destination.queue().ledger().expectFromBucket(copy.getMessageID(), tx));
        destinations.setVisibleId(copy, copy.getMessageID(), ticket.shownId());
        MessageRouter.of(server)
                .append(copy, to.stream().map(Destination::queue).toList(), tx);
        to.forEach(destination -> destination.arriving(tx));
        if (ticket.deliveries() > 0) {
            for (var destination : to) {
                destination.restoreCount(tx, copy, ticket.deliveries(), ticket.firstReceived());
            }
        }
    }

    /** Puts a copy of a queue's message into a bucket when the transaction commits. */
    private void storePostponed(Message original, DelayTicket ticket, long now, Transaction tx) throws Exception {
        var copy = copyOf(original);
        if (server.getMirrorController() != null) {
            MirrorIds.record(copy, original.getMessageID());
        }
        store(copy, ticket, TimingWheel.place(planner.wakeTime(ticket, original), now), tx);
    }

    private void store(Message copy, DelayTicket ticket, Bucket bucket, Transaction tx) throws Exception {
        ticket.attachTo(copy);
        var due = planner.wakeTime(ticket, copy);
        MessageRouter.of(server).append(copy, List.of(buckets.get(bucket)), tx);
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterCommit(Transaction committed) {
                accounting.stored(bucket, ticket, due);
            }

            @Override
            public void afterRollback(Transaction rolledBack) {
                index.recordRemaining(bucket, due); // The rolled-back copy occupies its page until the bucket is read.
            }
        });
    }

    private Message copyOf(Message original) throws Exception {
        var copy = MessageCopier.copy(original, storage().generateID());
        return LargeServerMessageImpl.checkLargeMessage(copy, storage());
    }

    /**
     * Moves a message from its queue to a bucket. This is used when a consumer released the message and its redelivery
     * is far in the future, or when the message belongs behind messages on disk.
     */
    void postpone(Queue queue, MessageReference ref, boolean delivering, DelayTicket ticket) throws Exception {
        var tx = new DelayAwareMirror.Move(storage());
        try {
            storePostponed(ref.getMessage(), ticket, clock.millis(), tx);
            destinations.postpone(tx, queue, ref, delivering);
        } catch (Exception e) {
            tx.rollback();
            throw e;
        }
        tx.commit();
    }

    /** Moves messages from their queue to buckets, and returns when that is durable. */
    void postpone(Queue queue, List<MessageReference> refs, Function<MessageReference, DelayTicket> tickets)
            throws Exception {
        inOneTransaction(tx -> {
            var now = clock.millis();
            for (var ref : refs) {
                storePostponed(ref.getMessage(), tickets.apply(ref), now, tx);
            }
            for (var ref : refs) {
                destinations.postpone(tx, queue, ref, false);
            }
        });
    }

    @FunctionalInterface
    interface TransactionalWork {
        void in(Transaction tx) throws Exception;
    }
}
