/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.core.thread.Threads;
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
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A simulated leadership with its own files and without Raft. Writes are applied immediately and are not durable. A
 * follower uses it to warm up the leader's code paths, so that classes are loaded and code is compiled before it
 * becomes the leader.
 */
public final class WarmupLeadership implements AutoCloseable {
    private static final long TERM = 1;

    private final Store store;
    private final ExecutorService callbacks = Threads.single("rehearsal-callbacks");
    private final Leadership leadership;
    private long index;

    /**
     * Creates the simulated leadership.
     *
     * @param directory the scratch directory; must be empty or absent
     */
    public WarmupLeadership(Path directory, InstantSource clock, LongSupplier nanoTicker) throws IOException {
        store = Store.open(new LocalDisk(directory), StoreSettings.DEFAULT);
        store.recover(-1);
        var around = new LogWriter.WriterEnvironment("rehearsal", this::apply, clock::millis, nanoTicker, callbacks);
        leadership = new Leadership(
                TERM,
                (term, onFenced) -> new LogWriter(term, LogWriterLimits.DEFAULT, around, onFenced),
                (ended, reason) -> {});
        leadership.log().start();
    }

    public Leadership leadership() {
        return leadership;
    }

    public Store store() {
        return store;
    }

    /** Applies an entry. Runs on the writer's single submitting thread. */
    @SuppressWarnings("ReferenceEquality")
    private CompletableFuture<Outcome> apply(ByteBuffer entry) {
        var result = store.apply(new LogPosition(TERM, ++index), Entry.decode(entry));
        return CompletableFuture.completedFuture(result == ApplyResult.APPLIED ? Outcome.APPLIED : Outcome.DROPPED);
    }

    @Override
    public void close() throws IOException {
        leadership.log().fence("the warm-up has finished");
        try {
            leadership.log().awaitStopped(TimeUnit.SECONDS.toNanos(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        callbacks.shutdown();
        store.close();
    }
}
