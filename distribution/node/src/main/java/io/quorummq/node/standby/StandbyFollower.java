/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteStatus;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.thread.Poller;
import io.quorummq.core.thread.Threads;
import io.quorummq.node.backup.FreeSpaceGuard;
import io.quorummq.replication.archive.LogBatch;
import io.quorummq.replication.archive.LogFollower;
import io.quorummq.replication.archive.StandbyReplica;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a standby node's replica up to date on a thread of its own, unless it is frozen for a promotion. */
final class StandbyFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyFollower.class);
    private static final Duration PERIOD = Duration.ofMillis(200);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

    /** A node follows again by itself if the command that froze it has died. */
    private static final Duration FREEZE_MAX = Duration.ofMinutes(1);

    /** A failed read is no problem while another node of the primary takes over. */
    private static final Duration UNSERVED_MAX = Duration.ofSeconds(2);

    private static final long MIN_FREE_BYTES = 256L << 20;

    private final SiteFiles files;
    private final PrimaryConnection primary;
    private final Poller poller = Poller.SYSTEM;
    private final ExecutorService thread = Threads.single("standby-follower");
    private final Lock lock = new ReentrantLock(true);
    private volatile long frozenUntil = System.nanoTime();
    private volatile Applied applied = new Applied(SiteStatus.Progress.NONE, false, null);
    private @Nullable StandbyReplica replica;
    private @Nullable LogFollower follower;
    private long servedAt = System.nanoTime();
    private boolean hasLoggedProblem;

    /**
     * What the stores hold.
     *
     * @param seal the switchover for which all shards have a final seal, if there is one
     */
    record Applied(
            SiteStatus.Progress progress,
            boolean isConsistent,
            @Nullable String seal) {}

    /** Works on the replica while nothing else does. */
    interface Action<T> {
        T perform(StandbyReplica replica) throws IOException, InterruptedException;
    }

    StandbyFollower(SiteFiles files, PrimaryConnection primary) {
        this.files = files;
        this.primary = primary;
    }

    void start() {
        thread.execute(() -> {
            try {
                while (!thread.isShutdown()) {
                    var begun = System.nanoTime();
                    var pause = step().minus(poller.since(begun));
                    poller.sleep(pause.isNegative() ? Duration.ZERO : pause);
                }
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Returns the time from the beginning of this step to that of the next. */
    private Duration step() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            var open = open();
            if (files.state().role() != SiteRole.STANDBY || System.nanoTime() - frozenUntil < 0) {
                return PERIOD;
            }
            if (follower == null) {
                follower = new LogFollower(open.log(), primary, poller);
            }
            var batch = follower.poll();
            servedAt = System.nanoTime();
            open.apply(batch);
            publish(open, follower.position().untilMillis(), batch.bytesBehind());
            report(follower.problem().orElse(""));
            return batch.isFull() ? Duration.ZERO : PERIOD;
        } catch (PrimaryConnection.NotServedException e) {
            if (poller.since(servedAt).compareTo(UNSERVED_MAX) > 0) {
                report("cannot read from the primary: " + e.getMessage());
            }
            return PERIOD;
        } catch (IOException | RuntimeException e) {
            LOG.debug("Failed to update the standby's files", e);
            closeReplica();
            report((e instanceof IOException io ? FileFailure.text(io) : String.valueOf(e.getMessage()))
                    + ". If the files are damaged, stop the node and delete " + files.replica()
                    + " to copy everything again");
            return RETRY_PAUSE;
        } finally {
            lock.unlock();
        }
    }

    private StandbyReplica open() throws IOException {
        if (replica == null) {
            var guard = new FreeSpaceGuard(
                    files.home().data().toFile()::getUsableSpace,
                    MIN_FREE_BYTES,
                    thread::isShutdown,
                    "free some space");
            applied = new Applied(applied.progress(), false, null);
            replica = new StandbyReplica(files.replica(), files.state().other().cluster(), guard, System::nanoTime);
            applied = new Applied(SiteStatus.Progress.NONE, false, null);
            publish(replica, 0, 0);
        }
        return replica;
    }

    private void publish(StandbyReplica open, long untilMillis, long bytesBehind) {
        var position = open.applied();
        var cluster = files.state().other().cluster();
        var seals = open.stores().stream()
                .map(store -> ShardSeal.in(() -> store, cluster)
                        .filter(ShardSeal::isFinal)
                        .map(ShardSeal::id))
                .distinct()
                .toList();
        var before = applied.progress();
        var until = Math.max(before.untilMillis(), Math.max(untilMillis, position.untilMillis()));
        applied = new Applied(
                new SiteStatus.Progress(position.indexes(), until, bytesBehind, before.problem()),
                position.isConsistent(),
                seals.size() == 1 ? seals.get(0).orElse(null) : null);
    }

    private void report(String problem) {
        if (thread.isShutdown()) {
            return;
        }
        if (problem.isEmpty() && hasLoggedProblem) {
            LOG.info("Following the primary again");
        } else if (!problem.isEmpty() && !hasLoggedProblem) {
            LOG.warn("Not following the primary: {}", problem);
        }
        hasLoggedProblem = !problem.isEmpty();
        applied = new Applied(applied.progress().withProblem(problem), applied.isConsistent(), applied.seal());
    }

    /** Does not block. */
    Applied applied() {
        return applied;
    }

    /** Stops following for a while, and performs an action on the consistent state that the stores have. */
    <T> T frozen(Action<T> action) throws IOException, InterruptedException {
        frozenUntil = System.nanoTime() + FREEZE_MAX.toNanos();
        do {
            primary.abortRead();
        } while (!lock.tryLock(PERIOD.toMillis(), TimeUnit.MILLISECONDS));
        try {
            if (thread.isShutdown()) {
                throw new IOException("it is stopping");
            }
            var open = open();
            if (!open.applied().isConsistent()) {
                resume();
                throw new IOException("it has no complete copy yet");
            }
            closeFollower();
            open.dropUnapplied();
            var result = action.perform(open);
            frozenUntil = System.nanoTime() + FREEZE_MAX.toNanos();
            return result;
        } finally {
            lock.unlock();
        }
    }

    /** Applies the entries that another standby node has sent. Must be called by a {@linkplain #frozen frozen} action. */
    void apply(StandbyReplica open, LogBatch batch) throws IOException {
        try {
            open.log().append(batch);
            open.apply(batch);
            publish(open, 0, 0);
        } catch (IOException | RuntimeException e) {
            closeReplica();
            throw e;
        }
    }

    void resume() {
        frozenUntil = System.nanoTime();
    }

    private void closeFollower() {
        if (follower != null) {
            follower.close();
            follower = null;
        }
    }

    private void closeReplica() {
        closeFollower();
        try {
            if (replica != null) {
                replica.close();
            }
        } catch (IOException e) {
            LOG.warn("Failed to close the standby's files cleanly", e);
        }
        replica = null;
    }

    @Override
    public void close() {
        thread.shutdownNow();
        lock.lock();
        try {
            closeReplica();
        } finally {
            lock.unlock();
        }
    }
}
