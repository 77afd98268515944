/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.storage.StorageCallback;
import io.quorummq.core.artemis.storage.message.DelayTicket;
import io.quorummq.core.delay.DelayIndex;
import io.quorummq.core.delay.TimingWheel;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides where a delayed message is held, before it is first written. It stays in memory in its queue if it is due soon, memory is available and no earlier message of the queue is in a bucket; otherwise it goes to a delay bucket, an internal queue on disk.
 */
final class DelayRouting implements SendStep {
    private static final Logger LOG = LoggerFactory.getLogger(DelayRouting.class);

    /**
     * A message that is due sooner than this wakes the scheduler. Later ones are picked up in time by its regular
     * rounds.
     */
    private static final long URGENT_MILLIS = 2000;

    /**
     * A message that is due later than this always goes to a bucket, because it would occupy memory that others need
     * for too long.
     */
    static final long NEAR_MILLIS = 120_000;

    private final ActiveMQServer server;
    private final DelayDestinations destinations;
    private final BucketRegistry buckets;
    private final DelayIndex index;
    private final BucketAccounting accounting;
    private final DeliveryPlanner planner;
    private final long memoryBytes;
    private final InstantSource clock;
    private final Runnable onUrgent;
    private final BooleanSupplier isCounting;

    /**
     * Creates the plugin.
     *
     * @param onUrgent called when a message that is due almost immediately is put into a bucket
     * @param isCounting whether the buckets may hold messages that the index does not know yet
     */
    DelayRouting(
            ActiveMQServer server,
            DelayDestinations destinations,
            BucketRegistry buckets,
            DelayIndex index,
            DeliveryPlanner planner,
            long memoryBytes,
            InstantSource clock,
            Runnable onUrgent,
            BooleanSupplier isCounting) {
        this.server = server;
        this.destinations = destinations;
        this.buckets = buckets;
        this.index = index;
        this.accounting = new BucketAccounting(index, destinations, planner);
        this.planner = planner;
        this.memoryBytes = memoryBytes;
        this.clock = clock;
        this.onUrgent = onUrgent;
        this.isCounting = isCounting;
    }

    /** Returns whether a message with the given due time can be held in memory. */
    boolean isNear(long due, long now) {
        return due - now <= NEAR_MILLIS && destinations.hidden().delayedBytes() < memoryBytes / 2;
    }

    /**
     * Returns whether the queue is paging. A delayed message behind a paged backlog would be read late and would then
     * fill the memory.
     */
    private static boolean isPaging(Queue queue) {
        var pages = queue.getPageSubscription();
        return pages != null && pages.isStorePaging();
    }

    /**
     * Reroutes a delayed message to a bucket if necessary. Never throws, because Artemis has already recorded the
     * duplicate id and would accept a retry without storing it.
     */
    @Override
    public void beforeStore(Message message, RoutingContext context) {
        try {
            if (server.getMirrorController() != null) {
                MirrorIds.remove(message);
            }
            if (message.hasScheduledDeliveryTime() && message.isDurable() && context.getQueueCount() > 0) {
                place(message, context);
            }
        } catch (Exception e) {
            LOG.error(
                    "Failed to route delayed message {} to a delay bucket; it will be held in memory instead",
                    message.getMessageID(),
                    e);
        }
    }

    private void place(Message message, RoutingContext context) throws Exception {
        var due = dueOf(message);
        var now = clock.millis();
        if (due <= now) {
            return;
        }
        if (context.getMirrorSource() != null) {
            // Artemis mirrors a relative delay as it was sent, and it would start again in every copy.
            message.setScheduledDeliveryTime(due);
            MessageEncoding.update(message);
        }
        var queues = MessageRouter.queuesOf(context);
        var ids = queues.stream().map(Queue::getID).toList();
        var behind = index.behindEarlier(ids, due, now);
        if ((isNear(due, now)
                        && behind.isEmpty()
                        && !isCounting.getAsBoolean()
                        && queues.stream().noneMatch(DelayRouting::isPaging))
                || !queues.stream()
                        .allMatch(queue -> destinations.find(queue.getID()).isPresent())) {
            return;
        }
        var id = message.getMessageID();
        var ticket = new DelayTicket(id, destinations.visibleId(message, id), due, 0, 0, ids);
        var wake = planner.wakeTime(ticket, message);
        var nearest = TimingWheel.place(wake, now);
        var bucket = buckets.get(behind.filter(coarser -> wake == due && nearest.isFinerThan(coarser))
                .orElse(nearest));
        ticket.attachTo(message);
        if (server.getMirrorController() != null) {
            MirrorIds.record(message, id);
        }
        context.clear().setReusable(false);
        context.addQueue(bucket.getAddress(), bucket);
        var tx = context.getTransaction();
        if (tx != null) {
            tx.addOperation(new TransactionOperationAbstract() {
                @Override
                public void afterRollback(Transaction rolledBack) {
                    // The rolled-back message occupies its page until the bucket is read.
                    index.recordRemaining(bucket.bucket(), wake);
                }
            });
        }
    }

    private static long dueOf(Message message) {
        var due = message.getScheduledDeliveryTime();
        return due == null ? 0 : due;
    }

    /**
     * Adds the message to the index once its write is durable. Only now is its transaction known, because Artemis begins
     * and commits one of its own while it routes to a mirror.
     */
    @Override
    public void afterStore(Message message, RoutingContext context, RoutingStatus result) {
        if (!message.hasScheduledDeliveryTime() || result != RoutingStatus.OK) {
            return;
        }
        context.forEachDurable(queue -> {
            if (queue instanceof BucketQueue bucket) {
                DelayTicket.of(message)
                        .ifPresent(
                                ticket -> whenStored(context.getTransaction(), () -> arrived(bucket, ticket, message)));
            }
        });
    }

    private void whenStored(@Nullable Transaction tx, Runnable stored) {
        if (tx != null && tx.getState() != Transaction.State.COMMITTED) {
            tx.addOperation(new TransactionOperationAbstract() {
                @Override
                public void afterCommit(Transaction committed) {
                    // Until Artemis commits the page transaction, a reader of the bucket sees the message as
                    // uncommitted.
                    var pages = server.getPagingManager().getTransaction(committed.getID());
                    if (pages != null) {
                        pages.commit();
                    }
                    stored.run();
                }
            });
            return;
        }
        server.getStorageManager()
                .afterCompleteOperations(new StorageCallback(
                        stored, (code, text) -> LOG.debug("A delayed message was not stored: {}", text)));
    }

    private void arrived(BucketQueue bucket, DelayTicket ticket, Message message) {
        var wake = planner.wakeTime(ticket, message);
        accounting.sent(bucket.bucket(), ticket, wake);
        if (wake - clock.millis() < URGENT_MILLIS) {
            onUrgent.run();
        }
    }
}
