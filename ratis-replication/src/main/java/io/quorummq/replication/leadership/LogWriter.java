/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.core.thread.DaemonThreads;
import io.quorummq.core.thread.Unattended;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import io.quorummq.replication.store.FileOperation;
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
 * The one way into the log during one term: gathers operations of many threads into few entries, in order, and fences itself at
 * the first sign that this node may no longer write.
 *
 * <p>An entry goes out when none is in flight, after a short wait where several senders are under way or nobody waits for it, or when it is full. Entries
 * carry the term and a sequence from 1, so that a missing one makes all replicas drop the rest. Once fenced, always fenced:
 * everything pending fails, later operations are refused, and a new term needs a new writer.
 */
public final class LogWriter {
    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

    private final long term;
    private final WritingLimits limits;
    private final LogSink sink;
    private final LongSupplier clockMillis;
    private final Executor callbacks;
    private final Consumer<FencedException> onFenced;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition work = lock.newCondition();
    private final Condition room = lock.newCondition();
    private final PendingEntries pending;
    private final Thread submitter;
    private @Nullable FencedException fenced;
    private boolean hasAlarm;
    private long alarmNanos;

    /** What a writer needs from its surroundings; all of it outlives the term but the fencing hook. */
    public record Surroundings(
            String shard, LogSink sink, LongSupplier clockMillis, LongSupplier nanoTicker, Executor callbacks) {}

    /** @param onFenced told once, off any lock, on whatever thread noticed */
    public LogWriter(long term, WritingLimits limits, Surroundings around, Consumer<FencedException> onFenced) {
        this(term, limits, around, onFenced, new DaemonThreads("log-writer-" + around.shard() + "-term-" + term));
    }

    /** @param threads makes the thread that submits, not started; where it does nothing, {@link #submitOne} has to be called */
    public LogWriter(
            long term,
            WritingLimits limits,
            Surroundings around,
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

    /**
     * Takes an operation. Its bytes are copied before this returns; the callback comes later, in order, on another thread.
     * Operations of one thread keep their order. Waits for room while too many bytes wait, and is woken by fencing.
     *
     * @throws FencedException this writer is fenced: the operation is not in the log and the callback will not be called
     * @throws BacklogFullException no room in time: as above. A caller that cannot do without the operation must {@link #fence}
     */
    public void append(FileOperation operation, LogCallback callback) throws FencedException, BacklogFullException {
        append(operation, callback, limits.roomWaitNanosMax());
    }

    /** As above, but waits no longer for room than this caller may. */
    void append(FileOperation operation, LogCallback callback, long waitNanosMax)
            throws FencedException, BacklogFullException {
        var bytes =
                operation instanceof FileOperation.Write write ? write.bytes().remaining() : 0;
        if (bytes > limits.operationBytesMax()) {
            throw new IllegalArgumentException("a write of " + bytes + " bytes is too large for one entry; allowed: "
                    + limits.operationBytesMax());
        }
        lock.lock();
        try {
            awaitRoom(bytes, waitNanosMax);
            pending.add(operation, bytes, callback);
            wakeIfLate();
        } finally {
            lock.unlock();
        }
    }

    /** Completes when everything appended before is committed and applied on this node; fails when this writer is fenced. */
    public CompletableFuture<Void> barrier() {
        var reached = new CompletableFuture<Void>();
        barrier(new BarrierCallback(reached));
        return reached;
    }

    /** As above, by a callback in the order of the operations; called in any case. */
    void barrier(LogCallback callback) {
        lock.lock();
        try {
            var last = pending.last();
            if (fenced != null) {
                report(List.of(callback), fenced);
            } else if (last == null) {
                report(List.of(callback), null);
            } else {
                last.add(callback);
                wakeIfLate();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Ends this writer: everything pending fails, waiting threads wake, nothing more is submitted. Does not wait; idempotent. */
    public void fence(String reason) {
        fence(reason, null);
    }

    /** The term whose entries this writer writes. */
    public long term() {
        return term;
    }

    /** Whether this writer has ended. */
    public boolean isFenced() {
        lock.lock();
        try {
            return fenced != null;
        } finally {
            lock.unlock();
        }
    }

    /** The most bytes that one operation may write. */
    int operationBytesMax() {
        return limits.operationBytesMax();
    }

    /** Bytes accepted but not yet given to Raft. */
    public long waitingBytes() {
        lock.lock();
        try {
            return pending.waitingBytes();
        } finally {
            lock.unlock();
        }
    }

    /** After fencing: waits until no submission is under way any more. */
    boolean awaitStopped(long nanos) throws InterruptedException {
        submitter.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos)));
        return !submitter.isAlive();
    }

    /**
     * Fences when the oldest entry in flight has had no answer for too long: its outcome is unknown. To be called several times a second;
     * when that did not happen this process stood still, and so did the answer.
     */
    public void fenceIfOverdue() {
        GatheredEntry overdue;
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

    /** Waking a thread costs more than most operations: only if it would not be awake in time by itself. */
    private void wakeIfLate() {
        if (pending.mayGoOut()
                || (pending.isOnlyGathering() && (!hasAlarm || pending.gatheringUntilNanos() - alarmNanos < 0))) {
            work.signal();
        }
    }

    private void awaitRoom(int bytes, long waitNanosMax) throws FencedException, BacklogFullException {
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
            for (GatheredEntry entry; (entry = next()) != null; ) {
                submit(entry);
            }
        } catch (RuntimeException | Error e) {
            LOG.error("The log writer of term {} failed", term, e);
            fence("the log writer of term " + term + " failed: " + e, e);
        }
    }

    private @Nullable GatheredEntry next() {
        lock.lock();
        try {
            while (fenced == null && !pending.mayGoOut()) {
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
                    "the log writer thread was interrupted, although only fencing may stop it", e);
        } finally {
            lock.unlock();
        }
    }

    /** Submits the next entry if one may go out now, and answers whether one did: on the thread that submits. */
    public boolean submitOne() {
        GatheredEntry entry;
        lock.lock();
        try {
            if (fenced != null || !pending.mayGoOut()) {
                return false;
            }
            entry = takeFirst();
        } finally {
            lock.unlock();
        }
        submit(entry);
        return true;
    }

    private GatheredEntry takeFirst() {
        room.signalAll();
        return pending.takeFirst();
    }

    private void submit(GatheredEntry entry) {
        var reply = sink.submit(entry.finish(term, clockMillis.getAsLong()));
        // an answer that is there at once may be a refusal: whenComplete then runs here, before the next entry goes out
        Unattended.whenDone(reply, (outcome, failure) -> onReply(entry, outcome, failure));
    }

    private void onReply(GatheredEntry entry, @Nullable Outcome outcome, @Nullable Throwable failure) {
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
            pending.returned(entry).forEach(committed -> report(committed.callbacks(), null));
            wakeIfLate();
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
            pending.dropAll().forEach(entry -> report(entry.callbacks(), exception));
            work.signalAll();
            room.signalAll();
        } finally {
            lock.unlock();
        }
        onFenced.accept(exception);
    }

    /** Under the lock, so that callbacks of later operations queue up behind these. */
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
                    LOG.error("A log callback failed in term {}", term, e);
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
