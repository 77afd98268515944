/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.commit.AfterCommit;
import io.quorummq.core.artemis.storage.message.DelayTicket;
import io.quorummq.core.delay.DelayIndex;
import io.quorummq.core.delay.DelayMeter;
import io.quorummq.core.delay.TimingWheel.Bucket;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.TransactionPropertyIndexes;

/**
 * Holds delayed messages of all protocols until they are due. Messages that are due soon are kept in memory, and the
 * others on disk, in internal queues called delay buckets.
 */
public final class DelayEngine implements SendStep.Provider {
    private final ActiveMQServer server;
    private final DelayDestinations destinations;
    private final DelayMeter meter = new DelayMeter();
    private final DelayIndex index = new DelayIndex();
    private final BucketRegistry buckets;
    private final MirroredAcks mirroredAcks;
    private final DeliveryPlanner planner;
    private final DelayedMessageMover mover;
    private final DelayRouting routing;
    private final DelayScheduler scheduler;
    private final InstantSource clock;

    private CompletableFuture<?> overdueReleased = CompletableFuture.completedFuture(true);

    /**
     * Creates the delay components of an engine that has not started yet.
     *
     * @param memoryBytes the memory for delayed messages across all queues; half is for messages held in their
     *     queues, and the rest for messages read from buckets
     */
    public DelayEngine(ActiveMQServer server, DelayDestinations destinations, long memoryBytes, InstantSource clock) {
        this.server = server;
        this.destinations = destinations;
        this.clock = clock;
        this.buckets = new BucketRegistry(server);
        this.mirroredAcks = new MirroredAcks(server);
        this.planner = new DeliveryPlanner(destinations, mirroredAcks::contains);
        this.mover = new DelayedMessageMover(server, destinations, buckets, index, meter, planner, clock);
        this.scheduler = new DelayScheduler(
                buckets, destinations, index, planner, mover, memoryBytes, clock, this::applyMirroredAcks);
        this.routing = new DelayRouting(
                server, destinations, buckets, index, planner, memoryBytes, clock, scheduler::wake, this::isCounting);
    }

    @Override
    public SendStep sendStep() {
        return routing;
    }

    private boolean isCounting() {
        return !scheduler.hasCountedOnce() && buckets.exist();
    }

    /** Returns whether a bucket may have a message for the queue that is due by the given time. */
    public boolean mayHaveDueBy(Queue queue, long time) {
        return isCounting() || index.firstDueOf(queue.getID()).orElse(Long.MAX_VALUE) <= time;
    }

    /** Makes the buckets wait for the overdue messages in memory. Must be called before {@link #start}. */
    public void startAfter(CompletableFuture<?> released) {
        overdueReleased = released;
    }

    /** Starts the scheduler that moves messages. */
    @Override
    public void start() {
        try {
            buckets.open();
            var arePrepared = watchPrepared();
            var isLate = !overdueReleased.isDone();
            BackgroundTasks.whenDone(overdueReleased, (_, _) -> scheduler.start(arePrepared, isLate));
        } catch (Exception e) {
            throw new IllegalStateException(
                    "failed to open the buckets of delayed messages; the broker cannot start on this node", e);
        }
    }

    /** Tells whether a transaction that the previous leader prepared may still add messages to a bucket. */
    private BooleanSupplier watchPrepared() {
        var transactions = server.getResourceManager();
        var open = new AtomicInteger();
        for (var xid : transactions.getPreparedTransactions()) {
            var tx = transactions.getTransaction(xid);
            if (tx != null && tx.getProperty(TransactionPropertyIndexes.PAGE_TRANSACTION) != null) {
                open.incrementAndGet();
                AfterCommit.run(server.getStorageManager(), tx, open::decrementAndGet, open::decrementAndGet);
            }
        }
        return () -> open.get() > 0;
    }

    /** Returns the meter that counts delivered messages and how late they were. */
    public DelayMeter meter() {
        return meter;
    }

    /** Returns the number of messages in buckets for the given queue. */
    public long count(long queueId) {
        return index.count(queueId);
    }

    /** Returns the number of a queue's messages that were found by counting the buckets, as after a start. */
    public long found(long queueId) {
        return index.found(queueId);
    }

    /** Returns the number of a queue's messages that {@link #forget} has counted, although they were sent after the purge began. */
    public long spared(long queueId) {
        return index.spared(queueId);
    }

    /** Returns the approximate due time of the queue's first message in a bucket, in milliseconds since the epoch. */
    public OptionalLong firstDue(long queueId) {
        return index.firstDueOf(queueId);
    }

    /** Returns the number of messages in buckets across all queues. A message for several queues counts once. */
    public long count() {
        return index.total();
    }

    /** Returns the approximate due time of the first message in any bucket, in milliseconds since the epoch. */
    public OptionalLong firstDue() {
        return LongStream.concat(index.firstDue().stream(), scheduler.firstDue().stream())
                // A time of zero means that no queue needs the message any more and it is about to be deleted.
                .filter(due -> due > 0)
                .min();
    }

    /**
     * Returns the number of messages in buckets that are due between the given times, in milliseconds since the epoch.
     * The resolution is one bucket, and buckets that are being read are excluded.
     */
    public long countBetween(long from, long until) {
        return index.countBetween(from, until);
    }

    /** Returns whether the messages that a previous leader left in the buckets have been counted. */
    public boolean hasCounted() {
        return scheduler.hasCounted();
    }

    /** Returns whether some buckets have yet to be counted. It can be called before the start. */
    public boolean hasUncountedBuckets() {
        return !scheduler.hasFinalCounts() && buckets.exist();
    }

    /** Estimates the stored size of a queue's messages from the average size in its buckets, which other queues share. */
    public long estimateBytes(long queueId) {
        var held = of(index.bucketsOf(queueId));
        var messages = held.stream().mapToLong(BucketQueue::getMessageCount).sum();
        return messages <= 0
                ? 0
                : held.stream().mapToLong(BucketQueue::getPersistentSize).sum() / messages * count(queueId);
    }

    /** Removes the messages of a purged or deleted queue from the index, returns their number, and deletes them later. */
    public long forget(long queueId) {
        long count;
        List<Bucket> held;
        synchronized (index) {
            count = index.count(queueId);
            held = index.clear(queueId);
        }
        if (destinations.find(queueId).isEmpty()) {
            index.forgetFound(queueId);
        }
        var sweep = new BucketSearchJob(of(held), planner, this::mustBeSwept, this::settle, Long.MAX_VALUE);
        BackgroundTasks.whenDone(sweep.found(), (swept, failure) -> {
            // Recount, because messages sent during the purge were removed from the index along with the rest.
            if (failure == null && destinations.find(queueId).isPresent()) {
                scheduler.recount(held);
            }
        });
        scheduler.submit(sweep);
        return count;
    }

    /** Returns whether no queue needs the message any more, or a mirror must learn that one of them does not. */
    private boolean mustBeSwept(BucketEntry waiting) {
        var live = planner.liveQueueIds(waiting.ticket()).size();
        return live == 0
                || (live < waiting.ticket().queues().size()
                        && MirrorIds.isRecorded(waiting.ref().getMessage()));
    }

    /** Waits until the messages that are currently being moved out of buckets have reached their queues. */
    public void awaitMoves() {
        var turn = new BucketSearchJob(List.of(), planner, waiting -> false, found -> {}, 1);
        scheduler.submit(turn); // The empty search runs between two moves.
        turn.found().join();
    }

    /**
     * Runs one scheduler round. The future tells whether more messages may be due by the given time, in milliseconds
     * since the epoch.
     */
    public CompletableFuture<Boolean> moveUntil(long time) {
        return scheduler.roundUntil(time);
    }

    private List<BucketQueue> of(Collection<Bucket> named) {
        return buckets.all().stream()
                .filter(queue -> named.contains(queue.bucket()))
                .toList();
    }

    private void settle(List<BucketEntry> messages) {
        scheduler.withdraw(messages);
        mover.move(messages);
    }

    /**
     * Deletes messages in buckets that are destined for the given queue.
     *
     * @param wanted selects the messages to delete, given a message and its original id
     * @param most the maximum number of messages to delete
     * @return the number of deleted messages
     */
    public CompletableFuture<Long> delete(Queue queue, DelayedMessageFilter wanted, long most) {
        return search(
                queue,
                wanted,
                found -> {
                    scheduler.withdraw(found);
                    mover.withdraw(found, queue.getID(), MessageEnd.PURGED, _ -> {});
                },
                most);
    }

    /** Moves the selected messages from buckets to the given queue now. They keep their due time for other queues. */
    public CompletableFuture<Long> deliverNow(Queue queue, DelayedMessageFilter wanted) {
        return search(
                queue,
                wanted,
                found -> {
                    scheduler.withdraw(found);
                    mover.deliverEarly(found, queue.getID());
                },
                Math.max(1, index.count(queue.getID())));
    }

    /**
     * Returns the messages that were {@linkplain #postpone postponed} after a delivery to their queue, without counting
     * that delivery. Messages that their producers have delayed stay in their buckets.
     *
     * @return the number of returned messages
     */
    public CompletableFuture<Long> redeliverNow(Queue queue) {
        var id = queue.getID();
        var search = new BucketSearchJob(
                of(index.bucketsOf(id)),
                planner,
                waiting -> waiting.ticket().deliveries() > 0
                        && planner.liveQueueIds(waiting.ticket()).contains(id),
                this::deliverEarly,
                // The search must end even if the messages are postponed again as fast as it finds them.
                Math.max(1, index.count(id)));
        scheduler.submit(search);
        return search.found();
    }

    private void deliverEarly(List<BucketEntry> messages) {
        var now = clock.millis();
        scheduler.withdraw(messages);
        var stuck = mover.move(messages.stream()
                .map(waiting -> new BucketEntry(
                        waiting.bucket(), waiting.ref(), waiting.ticket().redeliveredAt(now), now))
                .toList());
        if (!stuck.isEmpty()) {
            // The failure makes the scheduler read its buckets again, and so find the withdrawn messages.
            throw new IllegalStateException(
                    "failed to redeliver " + stuck.size() + " delayed messages early; they keep their due times");
        }
    }

    /**
     * Returns up to {@code most} of the selected messages in buckets that are destined for the given queue, in storage order.
     */
    public CompletableFuture<List<MessageReference>> list(Queue queue, DelayedMessageFilter wanted, int most) {
        var found = new ArrayList<MessageReference>();
        return search(queue, wanted, messages -> messages.forEach(waiting -> found.add(waiting.ref())), most)
                .thenApply(count -> found);
    }

    /** Returns the buckets that may have messages for the queue, in an order that is the same on every leader. */
    public List<BucketQueue> bucketsOf(Queue queue) {
        var candidates = hasCounted() ? of(index.bucketsOf(queue.getID())) : buckets.all();
        return candidates.stream()
                .sorted(Comparator.comparing(bucket -> bucket.getName().toString()))
                .toList();
    }

    /** Returns a number that grows when messages leave one queue, and so are stored again in another place for their other queues. */
    public long rewrites() {
        return mover.rewrites();
    }

    /** Returns the ticket of a message in a bucket, if the queue is one of its destinations. */
    public Optional<DelayTicket> ticketFor(Queue queue, Message message) {
        return DelayTicket.of(message)
                .filter(ticket -> planner.liveQueueIds(ticket).contains(queue.getID()));
    }

    /**
     * Ends messages that were read from one bucket for this queue only, unless they have left that bucket since.
     *
     * @param copier adds its work for the remaining messages to the same transaction, or throws to leave them
     * @return their number, when the removal is durable
     */
    public CompletableFuture<Integer> remove(
            Queue queue, List<MessageReference> refs, MessageEnd end, BucketRemovalJob.Copier copier) {
        var job = new BucketRemovalJob(queue.getID(), refs, end, copier, planner, mover, scheduler);
        scheduler.submit(job);
        return job.removed();
    }

    private CompletableFuture<Long> search(
            Queue queue, DelayedMessageFilter wanted, BucketSearchJob.Action action, long most) {
        var id = queue.getID();
        var search = new BucketSearchJob(
                of(index.bucketsOf(id)),
                planner,
                waiting -> planner.liveQueueIds(waiting.ticket()).contains(id)
                        && wanted.test(
                                waiting.ref().getMessage(), waiting.ticket().firstId()),
                action,
                most);
        scheduler.submit(search);
        return search.found();
    }

    public MirroredAcks mirroredAcks() {
        return mirroredAcks;
    }

    private void applyMirroredAcks() {
        var queues = mirroredAcks.beginSearch();
        if (queues.isEmpty()) {
            return;
        }
        queues.forEach(id -> destinations
                .find(id)
                .ifPresent(destination -> destination.deleteDelayed(message -> mirroredAcks.contains(id, message))));
        scheduler.submit(new BucketSearchJob(
                of(queues.stream().flatMap(id -> index.bucketsOf(id).stream()).collect(Collectors.toSet())),
                planner,
                waiting -> waiting.ticket().queues().stream()
                        .anyMatch(id -> mirroredAcks.contains(id, waiting.ref().getMessage())),
                this::settle,
                Long.MAX_VALUE));
    }

    /** Returns whether a message with the given due time can be held in memory. */
    public boolean isNear(long due) {
        return routing.isNear(due, clock.millis());
    }

    /**
     * Moves a message that a consumer released to a bucket.
     *
     * @param deliveries the number of times it has been delivered
     * @param firstReceived the time of its first delivery in milliseconds since the epoch, or 0
     * @param shownId the message id that CMQ callers see
     */
    public void postpone(
            Queue queue,
            MessageReference ref,
            boolean delivering,
            long due,
            int deliveries,
            long firstReceived,
            long shownId)
            throws Exception {
        // The message may have been sent before the queue was purged and committed afterward.
        var cleared = destinations
                .find(queue.getID())
                .map(DelayDestinations.Destination::clearedBelow)
                .orElse(0L);
        var ticket = new DelayTicket(
                Math.max(ref.getMessageID(), cleared), shownId, due, deliveries, firstReceived, List.of(queue.getID()));
        mover.postpone(queue, ref, delivering, ticket);
    }

    /**
     * Moves a due message to a bucket, from which it reenters its queue in its turn.
     *
     * @return completes when the message is in the bucket, or the write has failed
     */
    public CompletableFuture<?> postponeDue(Queue queue, MessageReference ref, long due, long shownId)
            throws Exception {
        var ended = new CompletableFuture<Boolean>();
        scheduler.expect(new DueOrder(due, ref.getMessageID()), ended);
        try (var operation = new StorageOperation(server)) {
            try {
                postpone(queue, ref, false, due, 0, 0, shownId);
            } finally {
                operation.whenDurable(() -> ended.complete(true), _ -> ended.complete(false));
            }
        }
        return ended;
    }

    /** Moves delayed messages that were stored by a version without buckets into buckets, in the background. */
    public void moveToBuckets(Queue queue, DistantDelays later) {
        scheduler.submit(new MoveToBucketsJob(queue, later, destinations, mover));
    }

    /** Returns the latest due time for which a message may be held in memory, in milliseconds since the epoch. */
    public long nearUntil() {
        return clock.millis() + DelayRouting.NEAR_MILLIS;
    }

    @Override
    public void close() {
        scheduler.close();
    }

    /** Selects delayed messages. */
    @FunctionalInterface
    public interface DelayedMessageFilter {
        /** Returns whether the message is selected, given the id under which it was originally stored. */
        boolean test(Message message, long firstId);

        /** Selects the message with the given current or original id. */
        static DelayedMessageFilter ofId(long id) {
            return (message, firstId) -> firstId == id || message.getMessageID() == id;
        }
    }
}
