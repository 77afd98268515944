/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.replication.leadership.FencedException;
import io.quorummq.replication.leadership.LeaderLog;
import io.quorummq.replication.leadership.LogCallback;
import io.quorummq.replication.leadership.LogWriterLimits;
import io.quorummq.replication.store.EntryBuilder;
import io.quorummq.replication.store.FileOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A leader's log during one term. Operations commit a moment after they were appended, or at once if a thread waits for
 * them. The process can crash before each commit, and after it but before it learns of it.
 */
final class SimulatedLog implements LeaderLog {
    private final EventLoop loop;
    private final SimulatedGroup group;
    private final SimulatedMember member;
    private final long term;
    private final Runnable onFenced;
    private final Executor callbacks;
    private final List<LogCallback> waiting = new ArrayList<>();
    private EntryBuilder entry = new EntryBuilder(0);
    private long committed;
    private @Nullable FencedException fenced;

    SimulatedLog(EventLoop loop, SimulatedGroup group, SimulatedMember member, long term, Runnable onFenced) {
        this.loop = loop;
        this.group = group;
        this.member = member;
        this.term = term;
        this.onFenced = onFenced;
        callbacks = member.scheduler.newPool("log callbacks", 1, Integer.MAX_VALUE);
    }

    @Override
    public long append(FileOperation operation, LogCallback callback) throws FencedException {
        if (fenced != null) {
            throw fenced;
        }
        if (entry.isEmpty()) {
            flushLater();
        }
        entry.add(operation);
        waiting.add(callback);
        return committed + 1;
    }

    @Override
    public long append(FileOperation operation, LogCallback callback, long waitNanosMax) throws FencedException {
        return append(operation, callback);
    }

    private void flushLater() {
        member.scheduler.schedule(loop.chance(0.05) ? loop.millis(20, 700) : loop.millis(0.5, 20), () -> {
            if (!tryToCommit() && fenced == null) {
                flushLater();
            }
        });
    }

    /** Commits now, or else ends the leadership. A thread that waits here may hold a lock, so no other task may run. */
    void flush() {
        if (!tryToCommit()) {
            fence("an entry was not committed in time");
        }
    }

    private boolean tryToCommit() {
        if (fenced != null || entry.isEmpty()) {
            return fenced == null;
        }
        if (!member.scheduler.step() || !group.canCommit(member)) {
            return false;
        }
        var operations = entry.finish(term, committed + 1, loop.instant().toEpochMilli());
        entry = new EntryBuilder(0);
        group.commit(member, operations);
        if (!member.scheduler.step()) {
            return false;
        }
        committed++;
        report(LogCallback::committed);
        return true;
    }

    private void report(Consumer<LogCallback> outcome) {
        var heard = List.copyOf(waiting);
        waiting.clear();
        callbacks.execute(() -> heard.forEach(outcome));
    }

    @Override
    public boolean awaitCommitted(long sequence, long waitNanosMax) throws FencedException {
        if (sequence > committed) {
            flush();
        }
        if (sequence > committed) {
            throw Objects.requireNonNull(fenced);
        }
        return true;
    }

    /** Like the real barrier, it needs no majority unless an operation is in flight. */
    @Override
    public void barrier(LogCallback callback) {
        waiting.add(callback);
        var reason = fenced;
        if (reason != null) {
            report(heard -> heard.failed(reason));
        } else if (entry.isEmpty()) {
            report(LogCallback::committed);
        }
    }

    @Override
    public CompletableFuture<Void> barrier() {
        var reached = new Barrier();
        barrier(reached);
        return reached;
    }

    @Override
    public void fence(String reason) {
        if (fenced == null) {
            var failure = new FencedException(reason, null);
            fenced = failure;
            report(heard -> heard.failed(failure));
            onFenced.run();
        }
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public boolean isFenced() {
        return fenced != null;
    }

    @Override
    public int operationBytesMax() {
        return LogWriterLimits.DEFAULT.operationBytesMax();
    }

    private final class Barrier extends CompletableFuture<Void> implements LogCallback {
        @Override
        public void committed() {
            complete(null);
        }

        @Override
        public void failed(FencedException reason) {
            completeExceptionally(reason);
        }

        @Override
        public Void get() throws InterruptedException, ExecutionException {
            flush();
            if (fenced == null) {
                committed();
            } else {
                failed(fenced);
            }
            return super.get();
        }
    }
}
