/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import static org.awaitility.Awaitility.await;

import io.quorummq.replication.state.ReplicatedState.Outcome;
import io.quorummq.replication.store.ApplyResult;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A leader's log, backed by real files, whose commits the test can hold back and release. */
public final class HeldLog implements AutoCloseable {
    private static final long TERM = 3;

    private record Submission(ByteBuffer entry, CompletableFuture<Outcome> reply) {}

    public final Store store;
    public final LogWriter writer;
    private final Queue<Submission> held = new ArrayDeque<>();
    private final ExecutorService callbacks = Executors.newSingleThreadExecutor();
    private boolean holds;
    private long index;
    private volatile Consumer<Entry> onCommit = entry -> {};

    public HeldLog(Path directory, LogWriterLimits limits) throws IOException {
        store = Store.open(new LocalDisk(directory), StoreSettings.DEFAULT);
        store.recover(-1);
        writer = new LogWriter(
                TERM,
                limits,
                new LogWriter.WriterEnvironment("0", this::submit, () -> 1234, System::nanoTime, callbacks),
                reason -> {});
        writer.start();
    }

    /** Returns a leadership whose entries are committed immediately and change nothing. */
    public static Leadership leadership(long term) {
        var around = new LogWriter.WriterEnvironment(
                "0",
                entry -> CompletableFuture.completedFuture(Outcome.APPLIED),
                () -> 1,
                System::nanoTime,
                Runnable::run);
        return new Leadership(
                term,
                (inTerm, onFenced) -> new LogWriter(inTerm, LogWriterLimits.DEFAULT, around, onFenced),
                (leadership, reason) -> {});
    }

    /** Returns the exception that callbacks receive when a leadership ends. */
    public static FencedException endOfLeadership(String reason) {
        return new FencedException(reason, null);
    }

    /** Returns a new leader's view of the files. */
    public LeaderFiles files() {
        return new LeaderFiles(writer, store);
    }

    private synchronized CompletableFuture<Outcome> submit(ByteBuffer entry) {
        var submission = new Submission(entry, new CompletableFuture<>());
        held.add(submission);
        if (!holds) {
            commitHeld();
        }
        return submission.reply();
    }

    /** Sets the listener that sees each entry just before it is applied. */
    public void onCommit(Consumer<Entry> listener) {
        onCommit = listener;
    }

    /** Holds back all commits from now on. */
    public synchronized void hold() {
        holds = true;
    }

    /** Commits the held entries and stops holding back new ones. */
    public synchronized void release() {
        holds = false;
        commitHeld();
    }

    /** Commits the oldest held entry and keeps holding the others. */
    public synchronized void commitOne() {
        commit(held.remove());
    }

    /** Waits until further operations are queued behind the held entries. */
    public void awaitBacklog() {
        await().until(() -> writer.waitingBytes() > 0);
    }

    public synchronized boolean isHolding() {
        return !held.isEmpty();
    }

    public void awaitHolding() {
        await().until(this::isHolding);
    }

    private void commitHeld() {
        while (!held.isEmpty()) {
            commit(held.remove());
        }
    }

    private void commit(Submission next) {
        onCommit.accept(Entry.decode(next.entry().duplicate()));
        var result = store.apply(new LogPosition(TERM, index++), Entry.decode(next.entry()));
        next.reply().complete(result == ApplyResult.APPLIED ? Outcome.APPLIED : Outcome.DROPPED);
    }

    @Override
    public void close() {
        writer.fence("the test is over");
        try {
            writer.awaitStopped(TimeUnit.SECONDS.toNanos(10));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        callbacks.shutdownNow();
        store.close();
    }
}
