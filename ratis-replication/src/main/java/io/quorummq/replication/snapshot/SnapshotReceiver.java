/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.snapshot.SnapshotDownload.ConfigurationStore;
import io.quorummq.replication.snapshot.SnapshotDownload.DownloadedSnapshot;
import io.quorummq.replication.snapshot.SnapshotDownload.Mode;
import io.quorummq.replication.state.Replica;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.SnapshotImport;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreFailureException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives a snapshot of another replica's files on this node, the target. One snapshot transfer runs at a time, on a
 * dedicated thread.
 *
 * <p>Ratis only signals that a transfer is needed, and is never given a finished snapshot to load. Once all files are
 * durable, the node closes and reopens its Raft group, which is also the path that a crash at that moment would take. A
 * leader change therefore cannot interrupt Ratis' own installation steps, several of which Ratis never resumes.
 */
public final class SnapshotReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);
    private static final Duration HOLD_INTERVAL = Duration.ofSeconds(10);
    private static final long STOP_SECONDS_MAX = 60;
    private static final int WARNED_MAX = 100;
    private static final Duration TIMER_IDLE_MAX = Duration.ofSeconds(10);

    private final String shard;
    private final UUID self;
    private final Replica replica;
    private final DiskSpace space;
    private final ConfigurationStore configurations;
    private final PeerClient peers;
    private final JoinThrottle throttle;
    private final LongSupplier nanoTicker;
    private final ScheduledExecutorService timer;
    private final ThreadFactory threads;
    private final AtomicLong bytesReceived = new AtomicLong();

    private @Nullable Thread working;
    private @Nullable SnapshotDownload fetching;
    private @Nullable CompletableFuture<?> asked;
    private final Set<String> warned = new HashSet<>();
    private boolean stopped;
    private volatile long catchUpIndex = -1;
    private volatile long lastHoldNanos;
    private volatile long lastHeldIndex = -1;

    /** Whether the staging directory holds the blocks of a failed attempt, from which the next one continues. */
    private volatile boolean resumable;

    private volatile boolean isIncomplete;

    /** The open Raft member that has fallen behind and needs a snapshot transfer. */
    public interface LaggingMember {
        /** Returns the other members, with the most promising source first. */
        List<NodeAddress> others();

        long appliedIndex();

        /** Starts a checkpoint soon. Must not wait for Ratis, because its lock is held. */
        void checkpoint();

        /**
         * Sets whether the member's log must be retained despite its own checkpoints. The log has to connect to the
         * snapshot that is being transferred.
         */
        void keepLog(boolean keep);

        /** Closes and reopens the member. Does nothing if it was closed in the meantime. */
        void reopen(DownloadedSnapshot snapshot);

        /** Closes the member, and starts a transfer of a snapshot that reaches at least the given entry. */
        void closeForTransfer(long indexMin);
    }

    public SnapshotReceiver(
            String shard,
            UUID self,
            Replica replica,
            DiskSpace space,
            ConfigurationStore configurations,
            PeerClient peers,
            JoinThrottle throttle,
            LongSupplier nanoTicker) {
        this.shard = shard;
        this.self = self;
        this.replica = replica;
        this.space = space;
        this.configurations = configurations;
        this.peers = peers;
        this.throttle = throttle;
        this.nanoTicker = nanoTicker;
        timer = Threads.exitingWhenIdle(Threads.timer("installation-timer-" + shard), TIMER_IDLE_MAX);
        threads = Threads.factory("installation-" + shard);
    }

    /**
     * Handles Raft's notice that this replica cannot continue from the leader's log, which begins at the given entry.
     * Called with the Ratis lock held.
     *
     * @param askAgain is failed when Ratis should repeat the notice, and is completed immediately if no transfer is
     *     needed; while it is incomplete, Ratis responds to the leader on our behalf
     */
    public synchronized void onSnapshotNeeded(long firstInLog, LaggingMember part, CompletableFuture<?> askAgain) {
        if (part.appliedIndex() >= firstInLog) {
            // The leader knows nothing about this member yet, or has missed its responses. Ratis tells the leader where
            // to continue once a recent enough checkpoint exists, but does not start a checkpoint while it waits for a
            // snapshot transfer.
            part.checkpoint();
            askAgain.complete(null);
            return;
        }
        if (stopped) {
            return;
        }
        asked = askAgain;
        if (working == null) {
            var thread = threads.newThread(() -> install(firstInLog - 1, part));
            working = thread;
            thread.start();
        }
    }

    /**
     * Fails the pending notice so that Ratis repeats it. Otherwise Ratis would keep waiting for the transfer that the
     * old leader requested, regardless of what the new leader's log contains.
     */
    public void leaderChanged() {
        CompletableFuture<?> answer;
        synchronized (this) {
            answer = asked;
            asked = null;
        }
        if (answer != null) {
            answer.completeExceptionally(new IOException("another leader was elected during a snapshot transfer"));
        }
    }

    private void install(long indexMin, LaggingMember part) {
        var mustClose = false;
        part.keepLog(true);
        try {
            var fetched =
                    attempt(part::others, Mode.OPEN, indexMin, position -> part.appliedIndex() < position.index());
            if (fetched != null) {
                catchUpIndex = fetched.redoUntil();
                part.reopen(fetched);
            }
        } catch (InsufficientSpaceException e) {
            mustClose = e.fitsWhileClosed();
            warnOnce(
                    mustClose
                            ? "leaving replication until the snapshot has arrived, so that unchanged files can stay in place"
                            : "cannot receive a snapshot",
                    e);
        } catch (CancellationException e) {
            LOG.info("Shard {}: {}", shard, e.getMessage());
        } catch (RuntimeException | Error e) {
            LOG.error(
                    "Shard {}: snapshot transfer failed"
                            + " unexpectedly; this node remains behind the leader until a later transfer succeeds",
                    shard,
                    e);
        } finally {
            part.keepLog(false);
            done();
        }
        if (mustClose) {
            part.closeForTransfer(indexMin);
        }
    }

    /**
     * Tries the sources in turn, and returns null if none of them completes the transfer. After a source fails, the
     * next one sends only the blocks that are still missing. A joining member also keeps its blocks for the next
     * attempt, because a limited transfer can take hours.
     */
    private @Nullable DownloadedSnapshot attempt(
            Supplier<List<NodeAddress>> others, Mode mode, long indexMin, Predicate<LogPosition> stillWanted)
            throws InsufficientSpaceException {
        if (!resumable) {
            bytesReceived.set(0);
        }
        resumable = false;
        throttle.transferBegins();
        DownloadedSnapshot fetched = null;
        try {
            fetched = downloadFromAny(others.get(), mode, indexMin, stillWanted);
            resumable = fetched == null && throttle.isJoining();
            return fetched;
        } finally {
            if (fetched != null) {
                throttle.transferCompleted();
            } else if (!resumable) {
                dropPartialDownload();
            }
        }
    }

    private void dropPartialDownload() {
        try {
            SnapshotImport.drop(replica.disk());
        } catch (StoreFailureException e) {
            LOG.warn("Shard {}: failed to delete the partially transferred snapshot: {}", shard, e.toString());
        }
    }

    private @Nullable DownloadedSnapshot downloadFromAny(
            List<NodeAddress> sources, Mode mode, long indexMin, Predicate<LogPosition> stillWanted)
            throws InsufficientSpaceException {
        for (var source : sources) {
            var fetch = new SnapshotDownload(
                    peers,
                    timer,
                    shard,
                    self,
                    replica.disk(),
                    space,
                    mode == Mode.FREEING_SPACE && isIncomplete ? Mode.COMPLETING : mode,
                    configurations,
                    throttle,
                    bytesReceived::addAndGet);
            synchronized (this) {
                if (stopped) {
                    throw new CancellationException("the snapshot transfer was stopped");
                }
                fetching = fetch;
            }
            try {
                var keepers =
                        sources.stream().filter(other -> !other.equals(source)).toList();
                var fetched = fetch.downloadFrom(source, keepers, indexMin, stillWanted);
                synchronized (this) {
                    warned.clear();
                }
                LOG.info(
                        "Shard {}: received the snapshot at {} from {}; {} blocks were fetched",
                        shard,
                        fetched.position(),
                        source,
                        fetched.blocks());
                return fetched;
            } catch (InsufficientSpaceException e) {
                throw e;
            } catch (PeerRejectedException | IOException e) {
                warnOnce("could not get a snapshot from " + source, e);
            } catch (InterruptedException e) {
                throw new CancellationException("the snapshot transfer was interrupted");
            } catch (CancellationException e) {
                throw e;
            } catch (RuntimeException e) {
                // The cause may be a full disk or a damaged manifest. The old files remain in place.
                LOG.warn(
                        "Shard {}: failed to install the snapshot from {}; this node keeps its previous files",
                        shard,
                        source,
                        e);
            } finally {
                isIncomplete |= mode == Mode.FREEING_SPACE && fetch.hasDeletedFiles();
            }
        }
        return null;
    }

    /**
     * Logs each distinct failure as a warning only once, because the transfer is retried every few seconds while the
     * other nodes are down.
     */
    private void warnOnce(String what, Exception failure) {
        var line = what + ": " + failure.getMessage();
        boolean fresh;
        synchronized (this) {
            fresh = warned.size() < WARNED_MAX && warned.add(line);
        }
        if (fresh) {
            LOG.warn("Shard {}: {}", shard, line);
        } else {
            LOG.debug("Shard {}: {}", shard, line);
        }
    }

    /** Ends the current transfer, and lets Ratis repeat its notice after a pause. */
    private void done() {
        CompletableFuture<?> answer;
        synchronized (this) {
            answer = asked;
            asked = null;
            fetching = null;
            working = null;
            notifyAll();
        }
        if (answer != null) {
            retryLater(answer);
        }
    }

    private void retryLater(CompletableFuture<?> answer) {
        BackgroundTasks.after(
                timer,
                RETRY_PAUSE,
                () -> answer.completeExceptionally(
                        new IOException("the snapshot transfer has not succeeded yet and will be retried")));
    }

    /**
     * Transfers a snapshot while this node's Raft group is closed, from any node that can send one, and retries until
     * it succeeds. Only the blocks that differ are fetched. The transfer runs on a dedicated thread, and {@code then}
     * runs on the same thread before another transfer can begin.
     *
     * @param limit how long to keep trying
     * @return a future that completes after {@code then}, or fails with a {@link CancellationException} if the
     *     transfer is stopped
     */
    public CompletableFuture<Void> transferWhileClosed(
            Supplier<List<NodeAddress>> others, long indexMin, Duration limit, TransferCallback then) {
        return startWhileClosed(others, Mode.CLOSED, indexMin, limit, then);
    }

    private synchronized CompletableFuture<Void> startWhileClosed(
            Supplier<List<NodeAddress>> others, Mode mode, long indexMin, Duration limit, TransferCallback then) {
        if (working != null) {
            return CompletableFuture.failedFuture(new IllegalStateException(
                    "a snapshot transfer is already running on this node; try again when it has finished"));
        }
        stopped = false;
        var finished = new CompletableFuture<Void>();
        var until = nanoTicker.getAsLong() + limit.toNanos();
        var thread = threads.newThread(() -> {
            Throwable failure = null;
            try {
                then.finish(attemptUntil(others, mode, indexMin, until));
            } catch (IOException | RuntimeException | Error e) {
                failure = e;
            } finally {
                done();
            }
            if (failure == null) {
                finished.complete(null);
            } else {
                finished.completeExceptionally(failure);
            }
        });
        working = thread;
        thread.start();
        return finished;
    }

    /** Starts one attempt to replace the files of a member that has closed for a full disk. The member stays closed. */
    public CompletableFuture<Void> transferToFreeSpace(List<NodeAddress> others, long indexMin) {
        return startWhileClosed(() -> others, Mode.FREEING_SPACE, indexMin, Duration.ZERO, fetched -> {
            if (fetched != null) {
                Store.finishImport(replica.disk());
                replica.damage().clear();
                isIncomplete = false;
            }
        });
    }

    /** Returns whether {@link #transferToFreeSpace} has deleted files and then failed, and the member has not been opened since. */
    public boolean isIncomplete() {
        return isIncomplete;
    }

    /**
     * A callback for the end of a snapshot transfer. It receives the result once the files are in place, or null if no
     * snapshot was received.
     */
    public interface TransferCallback {
        void finish(@Nullable DownloadedSnapshot fetched) throws IOException;
    }

    private @Nullable DownloadedSnapshot attemptUntil(
            Supplier<List<NodeAddress>> others, Mode mode, long indexMin, long untilNanos) {
        while (true) {
            try {
                var fetched = attempt(others, mode, indexMin, position -> true);
                if (fetched != null) {
                    catchUpIndex = fetched.redoUntil();
                    return fetched;
                }
            } catch (InsufficientSpaceException e) {
                warnOnce("cannot receive a snapshot", e);
            }
            if (nanoTicker.getAsLong() - untilNanos >= 0) {
                return null;
            }
            pause();
        }
    }

    private synchronized void pause() {
        var until = nanoTicker.getAsLong() + RETRY_PAUSE.toNanos();
        try {
            for (long left; !stopped && (left = until - nanoTicker.getAsLong()) > 0; ) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            throw new CancellationException("the snapshot transfer was interrupted");
        }
    }

    /**
     * Asks the other nodes to retain their logs while this replica replays the entries that follow a transferred
     * snapshot. A joining member has a longer backlog, and keeps asking for as long as it receives entries.
     */
    public void catchUp(LaggingMember part, long lastLogIndex) {
        if (catchUpIndex < 0) {
            return;
        }
        var replayed = part.appliedIndex() >= catchUpIndex;
        if (replayed && !throttle.isJoining()) {
            catchUpIndex = -1;
        } else if (nanoTicker.getAsLong() - lastHoldNanos >= HOLD_INTERVAL.toNanos()
                && (!replayed || lastLogIndex != lastHeldIndex)) {
            lastHoldNanos = nanoTicker.getAsLong();
            lastHeldIndex = lastLogIndex;
            SnapshotDownload.holdLogs(peers, shard, self, part.others(), lastLogIndex);
        }
    }

    /** Returns the bytes of file contents that the current or last transfer has fetched from other nodes. */
    public long bytesReceived() {
        return bytesReceived.get();
    }

    public synchronized boolean running() {
        return working != null;
    }

    /** Allows snapshot transfers again. Called when the node opens its Raft group. */
    public synchronized void start() {
        stopped = false;
        // Opening the store has deleted the staging directory.
        resumable = false;
        isIncomplete = false;
    }

    /**
     * Stops the running transfer and waits for it to end, unless called from the transfer's own thread. No transfer
     * begins until {@link #start} is called.
     */
    public synchronized void stop() {
        stopped = true;
        notifyAll();
        if (fetching != null) {
            fetching.cancel();
        }
        if (working == Thread.currentThread()) {
            return;
        }
        var until = nanoTicker.getAsLong() + TimeUnit.SECONDS.toNanos(STOP_SECONDS_MAX);
        try {
            for (long left; working != null && (left = until - nanoTicker.getAsLong()) > 0; ) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (working != null) {
            LOG.warn(
                    "Shard {}: the snapshot transfer did not stop within {} s; continuing without waiting for it",
                    shard,
                    STOP_SECONDS_MAX);
        }
    }
}
