/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.delay;

import io.quorummq.core.artemis.part.EnginePart;
import io.quorummq.core.delay.DelayIndex;
import io.quorummq.core.delay.DelayMeter;
import io.quorummq.core.delay.Wheel.Bucket;
import io.quorummq.core.thread.Unattended;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;

/** Keeps messages of all protocols until they are due: those due soon in memory, the others on pages. */
public final class DelayEngine implements EnginePart {
    private final ActiveMQServer server;
    private final Destinations destinations;
    private final DelayMeter meter = new DelayMeter();
    private final DelayIndex index = new DelayIndex();
    private final Buckets buckets;
    private final DeliveryPlanner planner;
    private final Mover mover;
    private final DelayRouting routing;
    private final DelayScheduler scheduler;
    private final InstantSource clock;

    /**
     * Makes what belongs to one engine, which has not started.
     *
     * @param memoryBytes what delayed messages may take, in all queues together: half of it those in their queues, the rest those that
     *     were read from buckets
     */
    public DelayEngine(ActiveMQServer server, Destinations destinations, long memoryBytes, InstantSource clock) {
        this.server = server;
        this.destinations = destinations;
        this.clock = clock;
        this.buckets = new Buckets(server);
        this.planner = new DeliveryPlanner(destinations);
        this.mover = new Mover(server, destinations, buckets, index, meter, planner, clock);
        this.scheduler = new DelayScheduler(buckets, destinations, index, planner, mover, memoryBytes, clock);
        this.routing =
                new DelayRouting(server, destinations, buckets, index, planner, memoryBytes, clock, scheduler::wake);
    }

    @Override
    public List<ActiveMQServerBasePlugin> plugins() {
        return List.of(routing);
    }

    /** Begins to move messages. */
    @Override
    public void start() {
        try {
            var transactions = server.getResourceManager();
            var prepared = List.copyOf(transactions.getPreparedTransactions());
            scheduler.start(
                    buckets.open(), () -> prepared.stream().anyMatch(xid -> transactions.getTransaction(xid) != null));
        } catch (Exception e) {
            throw new IllegalStateException("failed to open the buckets of delayed messages", e);
        }
    }

    /** Counts what is delivered, and how late. */
    public DelayMeter meter() {
        return meter;
    }

    /** How many messages wait in buckets for this queue. */
    public long count(long queueId) {
        return index.count(queueId);
    }

    /** When the first one of them is due, in milliseconds since the epoch; about. */
    public OptionalLong firstDue(long queueId) {
        return index.firstDueOf(queueId);
    }

    /** How many messages wait in buckets for all queues together; one that is for several counts once. */
    public long count() {
        return index.total();
    }

    /** When the first message of all in buckets is due, in milliseconds since the epoch; about. */
    public OptionalLong firstDue() {
        return LongStream.concat(index.firstDue().stream(), scheduler.firstDue().stream())
                .filter(due -> due > 0) // else nothing wants it any more, and it is about to be deleted
                .min();
    }

    /**
     * How many messages in buckets are due between these times, in milliseconds since the epoch; to a bucket's span, and
     * without those of buckets that are being read.
     */
    public long countBetween(long from, long until) {
        return index.countBetween(from, until);
    }

    /** Whether what an earlier broker left in the buckets is counted. */
    public boolean hasCounted() {
        return scheduler.hasCounted();
    }

    /** Forgets the messages of a queue that was cleared or deleted, and deletes them in the background. */
    public void forget(long queueId) {
        var held = index.clear(queueId);
        var sweep = new Search(
                of(held),
                planner,
                waiting -> planner.wanting(waiting.ticket()).isEmpty(),
                this::settle,
                Long.MAX_VALUE);
        Unattended.whenDone(sweep.found(), (swept, failure) -> {
            // what was sent to it while it was cleared was forgotten with the rest
            if (failure == null && destinations.find(queueId).isPresent()) {
                scheduler.countAgain(held);
            }
        });
        scheduler.ask(sweep);
    }

    /** Returns when what is on its way out of a bucket has reached its queue. */
    public void awaitMoves() {
        var turn = new Search(List.of(), planner, waiting -> false, found -> {}, 1);
        scheduler.ask(turn); // between two moves
        turn.found().join();
    }

    /** Moves messages for a while; answers whether more may be due by this time, in milliseconds since the epoch. */
    public CompletableFuture<Boolean> moveUntil(long time) {
        return scheduler.roundUntil(time);
    }

    private List<BucketQueue> of(Collection<Bucket> named) {
        return buckets.all().stream()
                .filter(queue -> named.contains(queue.bucket()))
                .toList();
    }

    private void settle(List<Waiting> messages) {
        scheduler.withdraw(messages);
        mover.move(messages);
    }

    /**
     * Deletes messages that wait for this queue in buckets.
     *
     * @param wanted says of a message, and of the number under which it was stored first, whether it is deleted
     * @param most how many are deleted at most
     * @return how many were
     */
    public CompletableFuture<Long> delete(Queue queue, Wanted wanted, long most) {
        return search(
                queue,
                wanted,
                found -> {
                    scheduler.withdraw(found);
                    mover.withdraw(found, queue.getID());
                },
                most);
    }

    /** Up to {@code most} of the messages that wait for this queue in buckets, as they lie there. */
    public CompletableFuture<List<MessageReference>> list(Queue queue, int most) {
        var found = new ArrayList<MessageReference>();
        return search(
                        queue,
                        (message, firstId) -> true,
                        messages -> messages.forEach(waiting -> found.add(waiting.ref())),
                        most)
                .thenApply(count -> found);
    }

    private CompletableFuture<Long> search(Queue queue, Wanted wanted, Search.Action action, long most) {
        var id = queue.getID();
        var search = new Search(
                of(index.holding(id)),
                planner,
                waiting -> planner.wanting(waiting.ticket()).contains(id)
                        && wanted.test(
                                waiting.ref().getMessage(), waiting.ticket().firstId()),
                action,
                most);
        scheduler.ask(search);
        return search.found();
    }

    /** Whether a message that may be seen at this time can wait for it in memory. */
    public boolean isNear(long due) {
        return routing.isNear(due, clock.millis());
    }

    /**
     * Has a message that a consumer gave back wait in a bucket.
     *
     * @param deliveries how often consumers had it
     * @param firstReceived when they had it first, in milliseconds since the epoch, or 0
     * @param shownId the id that CMQ callers see
     */
    public void postpone(Queue queue, MessageReference ref, long due, int deliveries, long firstReceived, long shownId)
            throws Exception {
        // it may have been sent before the queue was cleared, and committed afterwards
        var cleared = destinations
                .find(queue.getID())
                .map(Destinations.Destination::clearedBelow)
                .orElse(0L);
        var ticket = new Ticket(
                Math.max(ref.getMessageID(), cleared), shownId, due, deliveries, firstReceived, List.of(queue.getID()));
        mover.postpone(queue, ref, ticket);
    }

    /** Has messages wait in buckets that an engine without buckets has stored; in the background. */
    public void evacuate(Queue queue, Later later) {
        scheduler.ask(new Evacuation(queue, later, destinations, mover));
    }

    /** What is due later than this does not belong into memory; in milliseconds since the epoch. */
    public long nearUntil() {
        return clock.millis() + DelayRouting.NEAR_MILLIS;
    }

    @Override
    public void close() {
        scheduler.close();
    }

    /** Tells messages apart. */
    @FunctionalInterface
    public interface Wanted {
        /** Whether this one is meant, which was stored under the given number first. */
        boolean test(Message message, long firstId);
    }
}
