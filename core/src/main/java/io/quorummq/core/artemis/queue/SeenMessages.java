/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.convert.DeliveryPermit;
import io.quorummq.core.artemis.message.convert.RedeliveredFlag;
import io.quorummq.core.thread.BackgroundTasks;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a stored {@link SeenRange} ahead of one queue's deliveries to clients, and flags the messages in the range that the
 * previous leader left. The range is open while the queue has consumers, and afterward shrinks to the messages that they may
 * have seen without acknowledging them. The queue's monitor guards the state.
 */
public final class SeenMessages implements DeliveryPermit {
    private final Queue queue;
    private final SeenEngine engine;
    private final boolean isDurable;
    private final AtomicLong lastDelivered = new AtomicLong(-1);

    /** The highest ID that a closed range must include. */
    private final AtomicLong lastSeen = new AtomicLong(-1);

    private final List<Runnable> waiting = new ArrayList<>();

    /** The IDs of the messages that wait for a write of their own. */
    private final Set<Long> held = new HashSet<>();

    /** Completes when those messages have been offered again, or their writes have failed. */
    private volatile CompletableFuture<?> holdsEnded = CompletableFuture.completedFuture(true);

    private volatile SeenRange inherited = SeenRange.EMPTY;
    private volatile SeenRange wanted = SeenRange.EMPTY;
    private volatile SeenRange written = SeenRange.EMPTY;

    /** The open range that is durable, or an empty one. */
    private SeenRange permitted = SeenRange.EMPTY;

    private long recordId = SeenJournal.NO_RECORD;
    private int closings;
    private int pendingWrites;

    /** The number of the pending writes for which deliveries have been held back. */
    private int awaitedWrites;

    private boolean wasUsed;
    private boolean hasFailed;
    private boolean isStopped;

    SeenMessages(Queue queue, SeenEngine engine, boolean isDurable) {
        this.queue = queue;
        this.engine = engine;
        this.isDurable = isDurable;
    }

    void load(SeenJournal.StoredRange stored, long lastId) {
        var pages = queue.getPagingStore();
        var range = stored.range().limitedTo(lastId, pages == null ? Long.MAX_VALUE : pages.getCurrentWritingPage());
        synchronized (queue) {
            recordId = stored.recordId();
            written = stored.range();
            inherited = range;
            wanted = range;
            lastSeen.set(range.lastId());
        }
    }

    /** Opens the range for a client's consumer, so that its first message does not have to wait. */
    public void consumerAdded(Consumer consumer) {
        if (isDurable && consumer instanceof ServerConsumer) {
            synchronized (queue) {
                open();
            }
        }
    }

    private void open() {
        wasUsed = true;
        if (!wanted.isOpen() && !isStopped) {
            wanted = wanted.withLastId(Long.MAX_VALUE);
            write();
        }
    }

    @Override
    public boolean admits(MessageReference ref) {
        if (!isDurable) {
            return true;
        }
        if (isInherited(ref)) {
            RedeliveredFlag.set(ref);
        }
        open();
        if (ref instanceof PagedReference paged && wanted.endsNear(paged.getPagedMessage())) {
            wanted = wanted.extendedBeyond(paged.getPagedMessage());
            write();
        }
        if (!held.isEmpty() && held.contains(ref.getMessageID())) {
            return false;
        }
        if (permitted.contains(ref) || !(ref.isPaged() || ref.isDurable())) {
            return true;
        }
        awaitedWrites = pendingWrites;
        return false;
    }

    private boolean isInherited(MessageReference ref) {
        return inherited.contains(ref) || engine.precedesLoss(ref);
    }

    /** Holds back the deliveries of these messages until the write is durable. If it fails, the engine stops. */
    void holdUntil(List<MessageReference> refs, CompletableFuture<?> write) {
        var ids = refs.stream().map(MessageReference::getMessageID).toList();
        var ended = new CompletableFuture<Boolean>();
        synchronized (queue) {
            held.addAll(ids);
            holdsEnded = CompletableFuture.allOf(holdsEnded, ended);
        }
        BackgroundTasks.whenDone(
                write,
                (_, failure) -> engine.execute(queue, () -> {
                    if (failure == null) {
                        synchronized (queue) {
                            ids.forEach(held::remove);
                        }
                        queue.deliverAsync();
                    }
                    engine.execute(queue, () -> ended.complete(true)); // This follows the round of deliveries.
                }));
    }

    /** Messages that are held later do not count, or a stream of delayed messages would keep the task waiting. */
    @Override
    public void afterHeldDeliveries(Runnable task) {
        var holds = holdsEnded;
        if (holds.isDone()) {
            afterRangeWrites(task);
        } else {
            BackgroundTasks.whenDone(holds, (_, _) -> engine.execute(queue, () -> afterRangeWrites(task)));
        }
    }

    private void afterRangeWrites(Runnable task) {
        synchronized (queue) {
            if (awaitedWrites > 0) {
                waiting.add(task);
                return;
            }
        }
        task.run();
    }

    /** Must be called when a message begins to count as in delivery. */
    public void delivering(MessageReference ref) {
        lastDelivered.accumulateAndGet(ref.getMessageID(), Math::max);
    }

    /** Must be called for a released message while it still counts as in delivery. Not every queue stores its attempts. */
    public void released(MessageReference ref) {
        if (ref.getDeliveryCount() > 0 || RedeliveredFlag.isSet(ref)) {
            lastSeen.accumulateAndGet(ref.getMessageID(), Math::max);
        }
    }

    /** Closes the range if there has been no consumer since the previous call, and makes up for omitted writes. */
    void review() {
        if (wanted.isOpen() || !wanted.equals(written)) {
            engine.execute(queue, this::reviewNow);
        }
    }

    private void reviewNow() {
        synchronized (queue) {
            var hasConsumers = queue.getConsumers().stream().anyMatch(ServerConsumer.class::isInstance);
            if (!hasConsumers && !wasUsed) {
                close();
            }
            wasUsed = hasConsumers;
            if (hasFailed || !wanted.equals(written)) {
                write();
            }
        }
    }

    private void close() {
        if (wanted.isOpen()) {
            var delivered = lastDelivered.getAndSet(-1);
            if (queue.getDeliveringCount() != 0 || queue.isNonDestructive()) {
                lastSeen.accumulateAndGet(delivered, Math::max);
            }
            wanted = wanted.withLastId(lastSeen.get());
            permitted = SeenRange.EMPTY;
            closings++;
        }
    }

    /** Ends the deliveries, and stores the smallest range. That of a deleted queue is empty. */
    void stop(boolean isDeleted) {
        synchronized (queue) {
            close();
            if (isDeleted) {
                wanted = SeenRange.EMPTY;
            }
            if (!wanted.equals(written)) {
                write();
            }
            isStopped = true;
        }
    }

    private void write() {
        if (isStopped) {
            return;
        }
        var range = wanted;
        var closingsBefore = closings;
        var journal = engine.journal();
        try {
            var replaced = recordId;
            var id = range.isEmpty() ? SeenJournal.NO_RECORD : journal.newRecordId();
            if (!range.isEmpty()) {
                var durable = journal.add(new SeenJournal.StoredRange(id, queue.getID(), range));
                if (range.isOpen()) {
                    pendingWrites++;
                    BackgroundTasks.whenDone(
                            durable,
                            (done, failure) -> engine.execute(queue, () -> onWritten(range, closingsBefore, failure)));
                }
            }
            recordId = id;
            written = range;
            hasFailed = false;
            journal.delete(replaced);
        } catch (Exception e) {
            onFailure(e);
        }
    }

    private void onWritten(SeenRange range, int closingsBefore, @Nullable Throwable failure) {
        synchronized (queue) {
            if (failure != null) {
                onFailure(failure);
            } else if (closings == closingsBefore && permitted.endsNoLaterThan(range)) {
                permitted = range;
            }
        }

        queue.deliverAsync();
        engine.execute(queue, this::afterDeliveryRound);
    }

    private void afterDeliveryRound() {
        List<Runnable> tasks;
        synchronized (queue) {
            pendingWrites--;
            awaitedWrites = Math.max(0, awaitedWrites - 1);
            tasks = List.copyOf(waiting);
            waiting.clear();
        }
        tasks.forEach(task -> engine.execute(queue, () -> afterRangeWrites(task)));
    }

    private void onFailure(Throwable failure) {
        hasFailed = true;
        engine.reportFailure(queue, failure);
    }
}
