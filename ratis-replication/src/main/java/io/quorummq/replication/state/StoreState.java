/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.state;

import io.quorummq.core.thread.Threads;
import io.quorummq.replication.store.ApplyResult;
import io.quorummq.replication.store.Checkpoint;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.FileTable;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies committed Raft log entries to this node's replicated files. It also opens the files at startup, runs their
 * checkpoints in the background, and computes the hashes with which replicas are compared.
 */
public final class StoreState implements ReplicatedState, Replica {
    private static final Logger LOG = LoggerFactory.getLogger(StoreState.class);

    private static final long CLOSE_SECONDS_MAX = 30;

    private final Disk disk;
    private final StoreSettings settings;
    private final Supplier<ExecutorService> backgrounds;
    private final KnownDamage damage = new KnownDamage();
    private volatile @Nullable OpenStore opened;

    private record OpenStore(Store store, ExecutorService background, VerificationHashes verifications) {}

    /**
     * Creates the state of one shard.
     *
     * @param disk the location of the files, which are opened at each recovery
     */
    public StoreState(String shard, Disk disk, StoreSettings settings) {
        this(disk, settings, () -> checkpointThread(shard));
    }

    /**
     * Creates the state with a custom executor.
     *
     * @param backgrounds supplies a new sequential executor at each recovery, for work that runs beside the apply
     *     thread
     */
    public StoreState(Disk disk, StoreSettings settings, Supplier<ExecutorService> backgrounds) {
        this.disk = disk;
        this.settings = settings;
        this.backgrounds = backgrounds;
    }

    private static ExecutorService checkpointThread(String shard) {
        return Threads.single("checkpoint-" + shard);
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public KnownDamage damage() {
        return damage;
    }

    @Override
    public boolean damaged() {
        return !damage.locations().isEmpty();
    }

    @Override
    public Optional<Replica> replica() {
        return Optional.of(this);
    }

    /** Returns the table of the files, unless they are closed. */
    public Optional<FileTable> openFiles() {
        return Optional.ofNullable(opened).map(open -> open.store.table());
    }

    @Override
    public Store store() {
        return requireOpen().store;
    }

    @Override
    public LogPosition recover(long lastLogIndex) throws IOException {
        close();
        var store = Store.open(disk, settings);
        for (var passedOver : store.damagedManifests()) {
            LOG.warn("Skipping a damaged checkpoint and using an older one: {}", passedOver.getMessage());
        }
        store.onDamage(damage::report);
        store.recover(lastLogIndex);
        opened = new OpenStore(store, backgrounds.get(), new VerificationHashes());
        return store.applied();
    }

    @Override
    public void logTruncatedAfter(long index) {
        store().logTruncatedAfter(index);
    }

    @Override
    public Outcome apply(long index, long term, ByteBuffer entry) {
        var now = requireOpen();
        var result = now.store.apply(new LogPosition(term, index), Entry.decode(entry));
        now.store.writeBack(now.background);
        if (result instanceof ApplyResult.Dropped dropped) {
            LOG.warn(
                    "Dropped entry {} of the Raft log: {}, {}. All replicas drop the same entries, so their files stay identical",
                    index,
                    dropped.reason(),
                    dropped.detail());
            return Outcome.DROPPED;
        }
        return Outcome.APPLIED;
    }

    @Override
    public void skip(LogPosition position) {
        store().skip(position);
    }

    /**
     * Registers the pending hash before it advances the applied position. In that order, a caller that asks about an
     * applied entry always finds either the hash or its pending computation.
     */
    @Override
    public void verify(LogPosition position) {
        var now = requireOpen();
        var hash = now.verifications.reached(position.index());
        now.store.skip(position);
        if (now.store.redoing()) {
            hash.completeExceptionally(new VerificationException("this replica was still replaying its log at entry "
                    + position.index() + ", so its files did not match the file table yet; verify again"));
            return;
        }
        var frozen = now.store.tableHash();
        now.background.execute(() -> {
            try {
                hash.complete(frozen.get());
            } catch (RuntimeException | Error e) {
                hash.completeExceptionally(e);
            }
        });
    }

    /**
     * Returns the hash of this replica's state at a verification entry, which may not have been applied yet. The future
     * fails with a {@link VerificationException} if there is no hash.
     */
    public CompletableFuture<TableHash> verification(long index) {
        var now = requireOpen();
        return now.verifications.at(index, now.store.applied().index());
    }

    @Override
    public long clockMillis() {
        return store().clockMillis();
    }

    @Override
    public CompletableFuture<LogPosition> checkpoint() {
        var now = requireOpen();
        if (now.store.redoing() || now.store.applied().equals(now.store.checkpointed())) {
            return CompletableFuture.completedFuture(now.store.checkpointed());
        }
        try {
            var checkpoint = now.store.checkpoint();
            return CompletableFuture.supplyAsync(() -> finish(now, checkpoint), now.background);
        } catch (StoreFailureException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static LogPosition finish(OpenStore opened, Checkpoint checkpoint) {
        while (checkpoint.step()) {
            if (opened.background.isShutdown()) {
                checkpoint.cancel();
                throw new CancellationException("the files were closed during a checkpoint");
            }
        }
        return checkpoint.position();
    }

    @Override
    public synchronized void close() {
        var last = opened;
        opened = null;
        if (last != null) {
            last.background.shutdown();
            try {
                if (!last.background.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                    LOG.warn(
                            "A running checkpoint did not stop within {} s; closing the replicated files without waiting for it",
                            CLOSE_SECONDS_MAX);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            last.verifications.close("the files were closed");
            last.store.close();
        }
    }

    private OpenStore requireOpen() {
        var now = opened;
        if (now == null) {
            throw new IllegalStateException("the replicated files are closed on this node");
        }
        return now;
    }
}
