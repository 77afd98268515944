/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.artemis.extension.TransactionProperty;
import io.quorummq.replication.artemis.PageWriteCompletions.ExpectedPageWrite;
import io.quorummq.replication.leadership.FencedException;
import io.quorummq.replication.leadership.LogCallback;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.impl.PageReadWriter;
import org.apache.activemq.artemis.core.paging.impl.PageTimedWriter;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.impl.journal.OperationContextImpl;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RouteContextList;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.actors.ArtemisExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the messages of one address to its pages in batches, and completes a batch when the Raft log has committed it.
 * No thread waits for the commit, so the batches of many addresses can share the same log entries. It replaces Artemis'
 * timed writer, which blocks until each batch is synced.
 *
 * <p>A batch consists of the messages that arrived while the paging thread was busy or the address had the maximum
 * number of batches in flight. Messages count as pending, and hold their senders' credits, until their batch is
 * committed or has failed. The paging thread performs the writes. The log's callback thread completes the batches in
 * order and does not block.
 */
final class PageWriter extends PageTimedWriter {
    private static final Logger LOG = LoggerFactory.getLogger(PageWriter.class);
    /**
     * The limit per address. In measurements, one was slower, and four were no faster but caused smaller batches and
     * more wake-ups.
     */
    static final int BATCHES_IN_FLIGHT_MAX = 2;

    private static final Duration BACKLOG_WAIT_MAX = Duration.ofSeconds(1);
    private static final long LAST_COMMIT_SECONDS_MAX = 20;

    private final StorageManager storage;
    private final AddressPages pages;
    private final Semaphore credits;
    private final AtomicInteger pending = new AtomicInteger();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private List<Write> gathered = new ArrayList<>();
    private boolean booked;
    private int batchesInFlight;
    private volatile boolean hasQueueWithoutGate;

    /** A message that is waiting to be written to a page. */
    private record Write(
            OperationContext context,
            ExpectedPageWrite answer,
            PagedMessage message,
            @Nullable Transaction tx,
            int credits) {}

    /** The writer's view of the pages of its address. */
    interface AddressPages {
        String name();

        /** Returns the tracker of the page writes that senders are waiting for, which all addresses share. */
        PageWriteCompletions answers();

        /** Returns the backlog of uncommitted writes of all addresses. */
        PageWriteBacklog backlog();

        /** Starts a new batch, to which the following writes belong. */
        void beginBatch();

        void write(PagedMessage message) throws Exception;

        /**
         * Invokes the callback exactly once: when everything written so far is committed, or when it is known that it
         * may never be. Does not block.
         */
        void whenCommitted(LogCallback callback);

        /** Records that the oldest batch is committed and may become visible to consumers. Does not block. */
        void batchCommitted();

        /** Makes this node step down as leader. */
        void fence(String reason);
    }

    /**
     * Creates a writer.
     *
     * @param pages may still be under construction; it is not used before the first message arrives
     */
    PageWriter(
            AddressPages pages,
            int creditBytes,
            StorageManager storage,
            ScheduledExecutorService timer,
            Executor executor,
            long retryNanos) {
        super(creditBytes, storage, null, timer, executor, true, retryNanos);
        this.storage = storage;
        this.pages = pages;
        credits = new Semaphore(creditBytes);
    }

    @Override
    public void incrementTask() {
        pending.incrementAndGet();
    }

    @Override
    public boolean hasPendingIO() {
        return pending.get() > 0;
    }

    @Override
    public int addTask(
            OperationContext context,
            PagedMessage message,
            @Nullable Transaction tx,
            RouteContextList queues,
            boolean useFlowControl) {
        var needed = isOnPagingThread(tx)
                ? 0
                : Math.min(message.getEncodeSize() + PageReadWriter.SIZE_RECORD, getMaxCredits());
        if (tx != null) {
            // The transaction's commit record must follow the page write in the log. This call is made outside our
            // lock, because the callback thread waits for that lock.
            tx.delay();
        }
        if (!hasQueueWithoutGate) {
            hasQueueWithoutGate =
                    anyIsLastValue(queues.getDurableQueues()) || anyIsLastValue(queues.getNonDurableQueues());
        }
        if (!gather(context, message, tx, useFlowControl ? needed : 0)) {
            if (tx != null) {
                tx.delayDone();
            }
            pending.decrementAndGet();
            throw new IllegalStateException(
                    "the page writer of " + pages.name() + " is stopped, so the message was not stored");
        }
        return needed;
    }

    /** Such a thread takes no credits, because it may be the one that has to return them. */
    private boolean isOnPagingThread(@Nullable Transaction tx) {
        return (executor instanceof ArtemisExecutor own && own.inHandler())
                || (tx != null && tx.getProperty(TransactionProperty.ON_PAGING_THREAD.index()) != null);
    }

    private static boolean anyIsLastValue(List<Queue> queues) {
        for (var queue : queues) {
            if (queue.isLastValue()) {
                return true;
            }
        }
        return false;
    }

    private boolean gather(OperationContext context, PagedMessage message, @Nullable Transaction tx, int taken) {
        lock.lock();
        try {
            if (!isStarted()) {
                return false;
            }
            pages.backlog().add(taken);
            gathered.add(new Write(context, pages.answers().expect(context), message, tx, taken));
            scheduleWrite();
            return true;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void flowControl(int needed) {
        if (needed > 0) {
            credits.acquireUninterruptibly(needed);
            if (pages.backlog().isFull()) {
                awaitOwnWrites();
            }
        }
    }

    /**
     * While all addresses together have too much pending, a producer waits for the writes of its own address. The wait is limited,
     * because the caller may be the thread that has to perform them, for example when it dead-letters a message.
     */
    private void awaitOwnWrites() {
        var nanosLeft = BACKLOG_WAIT_MAX.toNanos();
        lock.lock();
        try {
            while (nanosLeft > 0 && hasPendingIO() && pages.backlog().isFull()) {
                nanosLeft = changed.awaitNanos(nanosLeft);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public int getAvailablePermits() {
        return credits.availablePermits();
    }

    /** Schedules a write of the gathered messages if one is needed and allowed. The caller must hold the lock. */
    private void scheduleWrite() {
        if (booked || gathered.isEmpty() || batchesInFlight >= BATCHES_IN_FLIGHT_MAX) {
            return;
        }
        try {
            executor.execute(this);
            booked = true;
        } catch (RejectedExecutionException e) {
            LOG.debug(
                    "Could not schedule the write of {} messages to the pages of address {}",
                    gathered.size(),
                    pages.name(),
                    e);
        }
    }

    /** Writes the next batch. Runs on the paging thread. */
    @Override
    public void run() {
        var storageLock = storage.closeableReadLock(true);
        if (storageLock == null) {
            delay();
            return;
        }
        try (storageLock) {
            processMessages();
        }
    }

    @Override
    protected void processMessages() {
        var batch = takeGathered();
        if (batch.isEmpty()) {
            return;
        }
        var earlier = OperationContextImpl.getContext();
        try {
            pages.beginBatch();
            for (var write : batch) {
                OperationContextImpl.setContext(write.context());
                pages.write(write.message());
            }
            for (var write : batch) {
                if (write.tx() != null) {
                    write.tx().delayDone();
                }
            }
        } catch (Exception | Error e) {
            // The page in memory may now differ from the page in the Raft log.
            pages.fence("failed to write the pages of " + pages.name() + ": " + e);
            fail(batch, e);
            return;
        } finally {
            OperationContextImpl.setContext(earlier);
        }
        pages.whenCommitted(new LogCallback() {
            @Override
            public void committed() {
                complete(batch);
            }

            @Override
            public void failed(FencedException reason) {
                fail(batch, reason);
            }
        });
        if (hasQueueWithoutGate) {
            awaitCommits();
        }
    }

    /**
     * Blocks until all batches in flight have completed. A last-value queue is Artemis' own implementation and delivers
     * whatever it reads, so no page may be read before the commit. Blocking prevents that, because this is the thread
     * that reads the pages.
     */
    private void awaitCommits() {
        lock.lock();
        try {
            while (batchesInFlight > 0) {
                changed.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    private List<Write> takeGathered() {
        lock.lock();
        try {
            var batch = gathered;
            booked = false;
            if (!batch.isEmpty()) {
                gathered = new ArrayList<>();
                batchesInFlight++;
            }
            return batch;
        } finally {
            lock.unlock();
        }
    }

    private void complete(List<Write> batch) {
        // Update the count first: a consumer may acknowledge a message as soon as it is visible, and the last
        // acknowledgement ends paging.
        pending.addAndGet(-batch.size());
        pages.batchCommitted();
        batch.forEach(write -> pages.answers().committed(write.answer()));
        end(batch);
    }

    private void fail(List<Write> batch, Throwable reason) {
        pending.addAndGet(-batch.size());
        try {
            // Use another thread, because a transaction or a sender may hold a lock while it waits for the log or for
            // the storage manager.
            executor.execute(() -> batch.forEach(write -> failWrite(write, reason)));
        } catch (RejectedExecutionException e) {
            LOG.debug(
                    "Could not report a failed page write to the senders to address {}; the broker has stopped",
                    pages.name(),
                    e);
        }
        end(batch);
    }

    private void failWrite(Write write, Throwable reason) {
        try {
            if (write.tx() != null) {
                var refusal = new ActiveMQIllegalStateException(String.valueOf(reason.getMessage()));
                refusal.initCause(reason);
                write.tx().markAsRollbackOnly(refusal);
            }
            pages.answers()
                    .failed(
                            write.answer(),
                            ActiveMQExceptionType.IO_ERROR.getCode(),
                            "the page write to " + pages.name() + " was not confirmed: " + reason.getMessage());
        } catch (RuntimeException e) {
            LOG.warn(
                    "A page write to address {} failed, and its sender could not be notified of the failure",
                    pages.name(),
                    e);
        }
    }

    private void end(List<Write> batch) {
        var returned = 0;
        for (var write : batch) {
            returned += write.credits();
        }
        credits.release(returned);
        pages.backlog().add(-returned);
        lock.lock();
        try {
            batchesInFlight--;
            scheduleWrite();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Stops the writer. Messages that were already gathered are still written, because their senders are waiting for a
     * response.
     */
    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public void stop() {
        super.stop();
        var nanosLeft = TimeUnit.SECONDS.toNanos(LAST_COMMIT_SECONDS_MAX);
        lock.lock();
        try {
            scheduleWrite();
            while ((booked || batchesInFlight > 0) && nanosLeft > 0) {
                nanosLeft = changed.awaitNanos(nanosLeft);
            }
            if (booked || batchesInFlight > 0) {
                LOG.warn(
                        "The last page write to address {} did not complete within {} s; stopping without"
                                + " waiting for it",
                        pages.name(),
                        LAST_COMMIT_SECONDS_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
    }
}
