/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.queue.delay.DurableCommit.StoreStoppedException;
import io.quorummq.core.artemis.storage.message.DelayTicket;
import io.quorummq.core.queue.MessageEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.transaction.Transaction;

/** Takes messages that an operator has selected out of their bucket, between two other moves of the scheduler. */
public final class BucketRemovalJob implements DelayJob {
    private final long queueId;
    private final List<MessageReference> refs;
    private final MessageEnd end;
    private final Copier copier;
    private final DeliveryPlanner planner;
    private final DelayedMessageMover mover;
    private final DelayScheduler scheduler;
    private final CompletableFuture<Integer> removed = new CompletableFuture<>();
    private boolean hasWithdrawn;

    /** Stores the copies of messages that leave. */
    public interface Copier {
        void copy(List<MessageReference> refs, Transaction tx) throws Exception;
    }

    BucketRemovalJob(
            long queueId,
            List<MessageReference> refs,
            MessageEnd end,
            Copier copier,
            DeliveryPlanner planner,
            DelayedMessageMover mover,
            DelayScheduler scheduler) {
        this.queueId = queueId;
        this.refs = refs;
        this.end = end;
        this.copier = copier;
        this.planner = planner;
        this.mover = mover;
        this.scheduler = scheduler;
    }

    CompletableFuture<Integer> removed() {
        return removed;
    }

    @Override
    public boolean step(long deadlineNanos) {
        var entries = new ArrayList<BucketEntry>();
        for (var ref : refs) {
            if (ref instanceof PagedReference paged
                    && ref.getQueue() instanceof BucketQueue bucket
                    && bucket.holds(paged)) {
                DelayTicket.of(ref.getMessage())
                        .filter(ticket -> planner.liveQueueIds(ticket).contains(queueId))
                        .ifPresent(ticket -> entries.add(
                                new BucketEntry(bucket, paged, ticket, planner.wakeTime(ticket, ref.getMessage()))));
            }
        }
        try {
            mover.withdraw(entries, queueId, end, tx -> {
                copier.copy(
                        entries.stream().<MessageReference>map(BucketEntry::ref).toList(), tx);
                hasWithdrawn = true;
                scheduler.withdraw(entries);
            });
            removed.complete(entries.size());
        } catch (RuntimeException e) {
            removed.completeExceptionally(e);
            if (hasWithdrawn || e instanceof StoreStoppedException) {
                throw e; // The scheduler then reads its buckets again.
            }
        }
        return true;
    }

    @Override
    public void close() {
        removed.completeExceptionally(new IllegalStateException("the delay scheduler has stopped"));
    }
}
