/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import io.quorummq.replication.store.FileOperation;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only writer to the Raft log during one term. It batches the operations of many threads into few entries,
 * preserving their order, and fences itself at the first sign that this node may no longer write.
 *
 * <p>An entry is submitted when it is full, or when no other entry is in flight. In the latter case it is delayed
 * briefly if several senders are active or no caller is waiting for it. Each entry carries the term and a sequence
 * number starting at 1, so that all replicas drop the entries that follow a missing one. Fencing is permanent: all
 * pending operations fail, later ones are rejected, and a new term needs a new writer.
 */
public final class LogWriter implements LeaderLog {
    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

    private final long term;
    private final LogWriterLimits limits;
    private final LogSink sink;
    private final LongSupplier clockMillis;
    private final Executor callbacks;
    private final Consumer<FencedException> onFenced;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition work = lock.newCondition();
    private final Condition room = lock.newCondition();
    private final Condition commits = lock.newCondition();
    private final PendingEntries pending;
    private final Thread submitter;
    private volatile long acceptedSequence;
    private volatile long committedSequence;
    private @Nullable FencedException fenced;
    private boolean hasAlarm;
    private long alarmNanos;

    /**
     * The dependencies of a log writer that outlive its term. The fencing callback does not, and is passed separately.
     */
    public record WriterEnvironment(
            String shard, LogSink sink, LongSupplier clockMillis, LongSupplier nanoTicker, Executor callbacks) {}

    /** The sequence numbers of the last entry that has operations and of the last committed one. Fencing makes them equal. */
    public record Progress(long accepted, long committed) {}

    /**
     * Creates a writer.
     *
     * @param onFenced called once, with no lock held, on whichever thread detected the need to fence
     */
    public LogWriter(long term, LogWriterLimits limits, WriterEnvironment around, Consumer<FencedException> onFenced) {
        this(term, limits, around, onFenced, Threads.factory("log-writer-" + around.shard() + "-term-" + term));
    }

    /**
     * Creates a writer with a custom thread factory.
     *
     * @param threads creates the submitting thread without starting it; if that thread does nothing,
     *     {@link #submitOne} must be called instead
     */
    public LogWriter(
            long term,
            LogWriterLimits limits,
            WriterEnvironment around,
            Consumer<FencedException> onFenced,
            ThreadFactory threads) {
        this.term = term;
        this.limits = limits;
        this.sink = around.sink();
        this.clockMillis = around.clockMillis();
        this.callbacks = around.callbacks();
        this.onFenced = onFenced;
        pending = new PendingEntries(limits, around.nanoTicker());
        submitter = threads.newThread(this::submitUntilFenced);
    }

    void start() {
        submitter.start();
    }

    @Override
    public long append(FileOperation operation, LogCallback callback) throws FencedException, BacklogFullException {
        return append(operation, callback, limits.roomWaitNanosMax());
    }

    @Override
    public long append(FileOperation operation, LogCallback callback, long waitNanosMax)
            throws FencedException, BacklogFullException {
        var bytes =
                operation instanceof FileOperation.Write write ? write.bytes().remaining() : 0;
        if (bytes > limits.operationBytesMax()) {
            throw new IllegalArgumentException("a write of " + bytes + " bytes is too large for one entry; allowed: "
                    + limits.operationBytesMax());
        }
        lock.lock();
        try {
            awaitCapacity(bytes, waitNanosMax);
            var sequence = pending.add(operation, bytes, callback);
            if (sequence != acceptedSequence) {
                acceptedSequence = sequence;
            }
            wakeSubmitterIfNeeded();
            return sequence;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean awaitCommitted(long sequence, long waitNanosMax) throws FencedException, InterruptedIOException {
        if (committedSequence >= sequence) {
            return true;
        }
        lock.lock();
        try {
            var nanosLeft = waitNanosMax;
            while (committedSequence < sequence && nanosLeft > 0) {
                if (fenced != null) {
                    throw new FencedException("earlier writes were not confirmed: " + fenced.getMessage(), fenced);
                }
                nanosLeft = commits.awaitNanos(nanosLeft);
            }
            return committedSequence >= sequence;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a commit");
        } finally {
            lock.unlock();
        }
    }

    @Override
    public CompletableFuture<Void> barrier() {
        var reached = new CompletableFuture<Void>();
        barrier(new BarrierCallback(reached));
        return reached;
    }

    @Override
    public void barrier(LogCallback callback) {
        lock.lock();
        try {
            var last = pending.last();
            if (fenced != null) {
                report(List.of(callback), fenced);
            } else if (last == null) {
                report(List.of(callback), null);
            } else {
                last.add(callback);
                wakeSubmitterIfNeeded();
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void fence(String reason) {
        fence(reason, null);
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public boolean isFenced() {
        lock.lock();
        try {
            return fenced != null;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public int operationBytesMax() {
        return limits.operationBytesMax();
    }

    /** Returns how far this writer has come, without taking its lock. */
    public Progress progress() {
        return new Progress(acceptedSequence, committedSequence);
    }

    /** Returns the number of bytes that were accepted but not yet submitted to Raft. */
    public long waitingBytes() {
        lock.lock();
        try {
            return pending.waitingBytes();
        } finally {
            lock.unlock();
        }
    }

    /** Waits, after fencing, until no submission is in progress. */
    boolean awaitStopped(long nanos) throws InterruptedException {
        submitter.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos)));
        return !submitter.isAlive();
    }

    /**
     * Fences this writer if the oldest in-flight entry has had no response for too long, because its outcome is then
     * unknown. Must be called several times a second. A long gap between calls means that this process was paused, and
     * does not count toward the timeout.
     */
    public void fenceIfOverdue() {
        PendingEntry overdue;
        lock.lock();
        try {
            overdue = pending.overdue();
        } finally {
            lock.unlock();
        }
        if (overdue != null) {
            fence("entry " + overdue.sequence() + " of term " + term + " was not committed within "
                    + TimeUnit.NANOSECONDS.toMillis(limits.replyWaitNanosMax()) + " ms");
        }
    }

    /**
     * Wakes the submitting thread only if it would not wake up in time by itself, because waking a thread costs more
     * than most operations.
     */
    private void wakeSubmitterIfNeeded() {
        if (pending.isReadyToSubmit()
                || (pending.isOnlyGathering() && (!hasAlarm || pending.gatheringUntilNanos() - alarmNanos < 0))) {
            work.signal();
        }
    }

    private void awaitCapacity(int bytes, long waitNanosMax) throws FencedException, BacklogFullException {
        var nanosLeft = Math.min(waitNanosMax, limits.roomWaitNanosMax());
        while (fenced == null && pending.waitingBytes() + bytes > limits.waitingBytesMax()) {
            if (nanosLeft <= 0) {
                throw new BacklogFullException(pending.waitingBytes() + " bytes are waiting for the Raft log in term "
                        + term + "; no capacity for " + bytes + " more became available within "
                        + TimeUnit.NANOSECONDS.toMillis(waitNanosMax) + " ms");
            }
            try {
                nanosLeft = room.awaitNanos(nanosLeft);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new BacklogFullException(
                        "interrupted while waiting for capacity in the Raft log in term " + term);
            }
        }
        if (fenced != null) {
            throw new FencedException(String.valueOf(fenced.getMessage()), fenced);
        }
    }

    private void submitUntilFenced() {
        try {
            for (PendingEntry entry; (entry = next()) != null; ) {
                submit(entry);
            }
        } catch (RuntimeException | Error e) {
            LOG.error(
                    "The log writer of term {} failed; this node can no longer write to the Raft log and will step down as leader",
                    term,
                    e);
            fence("the log writer of term " + term + " failed: " + e, e);
        }
    }

    private @Nullable PendingEntry next() {
        lock.lock();
        try {
            while (fenced == null && !pending.isReadyToSubmit()) {
                hasAlarm = pending.isOnlyGathering();
                if (hasAlarm) {
                    alarmNanos = pending.gatheringUntilNanos();
                    work.awaitNanos(pending.gatheringNanosLeft());
                } else {
                    work.awaitUninterruptibly();
                }
            }
            return fenced == null ? takeFirst() : null;
        } catch (InterruptedException e) {
            throw new IllegalStateException(
                    "the log writer thread was interrupted, although only fencing may stop it"
                            + " (the end of this node's leadership); this is an internal error",
                    e);
        } finally {
            lock.unlock();
        }
    }

    /** Submits the next entry if one is ready, and returns whether it did. Must be called on the submitting thread. */
    public boolean submitOne() {
        PendingEntry entry;
        lock.lock();
        try {
            if (fenced != null || !pending.isReadyToSubmit()) {
                return false;
            }
            entry = takeFirst();
        } finally {
            lock.unlock();
        }
        submit(entry);
        return true;
    }

    private PendingEntry takeFirst() {
        room.signalAll();
        return pending.takeFirst();
    }

    private void submit(PendingEntry entry) {
        var reply = sink.submit(entry.finish(term, clockMillis.getAsLong()));
        // An immediate reply may be a rejection. The completion handler then runs here, before the next entry is
        // submitted.
        BackgroundTasks.whenDone(reply, (outcome, failure) -> onReply(entry, outcome, failure));
    }

    private void onReply(PendingEntry entry, @Nullable Outcome outcome, @Nullable Throwable failure) {
        if (failure != null) {
            fence("entry " + entry.sequence() + " of term " + term + " was not confirmed: " + failure, failure);
            return;
        }
        if (outcome != Outcome.APPLIED) {
            fence("entry " + entry.sequence() + " of term " + term
                    + " was committed but dropped, because an earlier entry is missing or the term is over");
            return;
        }
        lock.lock();
        try {
            if (fenced != null) {
                return;
            }
            for (var committed : pending.onCommitted(entry)) {
                committedSequence = committed.sequence();
                report(committed.callbacks(), null);
            }
            commits.signalAll();
            wakeSubmitterIfNeeded();
        } finally {
            lock.unlock();
        }
    }

    private void fence(String reason, @Nullable Throwable cause) {
        var exception = new FencedException(reason, cause);
        lock.lock();
        try {
            if (fenced != null) {
                return;
            }
            fenced = exception;
            acceptedSequence = committedSequence;
            pending.dropAll().forEach(entry -> report(entry.callbacks(), exception));
            work.signalAll();
            commits.signalAll();
            room.signalAll();
        } finally {
            lock.unlock();
        }
        onFenced.accept(exception);
    }

    /**
     * Schedules the callbacks. The lock must be held, so that the callbacks of later operations are queued after these.
     */
    private void report(List<LogCallback> heard, @Nullable FencedException failure) {
        callbacks.execute(() -> {
            for (var callback : heard) {
                try {
                    if (failure == null) {
                        callback.committed();
                    } else {
                        callback.failed(failure);
                    }
                } catch (RuntimeException | Error e) {
                    LOG.error(
                            "A log callback failed in term {} while it was handling the outcome of a Raft log write; the other callbacks still run",
                            term,
                            e);
                }
            }
        });
    }

    private record BarrierCallback(CompletableFuture<Void> reached) implements LogCallback {
        @Override
        public void committed() {
            reached.complete(null);
        }

        @Override
        public void failed(FencedException reason) {
            reached.completeExceptionally(reason);
        }
    }
}
