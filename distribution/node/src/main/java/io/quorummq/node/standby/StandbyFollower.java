/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.site.SiteClient;
import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteStatus;
import io.quorummq.control.site.StandbyCopy;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.thread.Poller;
import io.quorummq.core.thread.Threads;
import io.quorummq.node.backup.FreeSpaceGuard;
import io.quorummq.replication.archive.HistoryDivergedException;
import io.quorummq.replication.archive.LogBatch;
import io.quorummq.replication.archive.LogFollower;
import io.quorummq.replication.archive.StandbyReplica;
import io.quorummq.replication.archive.StandbyScrub;
import io.quorummq.replication.archive.UnverifiedCopies;
import io.quorummq.replication.store.Store;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a standby node's replica up to date on a thread of its own, unless it is frozen for a promotion. */
public final class StandbyFollower implements StandbyCopy, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyFollower.class);
    private static final Duration PERIOD = Duration.ofMillis(200);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

    /** A node follows again by itself if the command that froze it has died. */
    private static final Duration FREEZE_MAX = Duration.ofMinutes(1);

    /** A failed read is no problem while another node of the primary takes over. */
    private static final Duration UNSERVED_MAX = Duration.ofSeconds(2);

    private static final long MIN_FREE_BYTES = 256L << 20;
    private static final long VERIFY_SLICE_BYTES = 32 << 20;
    private static final Duration SCRUB_PAUSE = Duration.ofMinutes(1);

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

    private volatile @Nullable Store metadata;
    private volatile Optional<String> damage;
    private volatile List<String> unverifiedCopies = List.of();
    private StandbyScrub scrub = new StandbyScrub();
    private long scrubFrom = System.nanoTime();

    public StandbyFollower(SiteFiles files, SiteClient client) {
        this.files = files;
        damage = damageFile().read();
        primary = new PrimaryConnection(files, files.cluster(), client);
    }

    /** Starts following, and scrubbing at the given rate unless that is 0. */
    public void start(long scrubBytesPerSecond) {
        thread.execute(() -> {
            try {
                while (!thread.isShutdown()) {
                    var begun = System.nanoTime();
                    var pause = step(scrubBytesPerSecond).minus(poller.since(begun));
                    poller.sleep(pause.isNegative() ? Duration.ZERO : pause);
                }
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Returns the time from the beginning of this step to that of the next. */
    private Duration step(long scrubBytesPerSecond) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            unverifiedCopies = new UnverifiedCopies(files.home().data())
                    .list().stream().map(Path::toString).toList();
            var open = open();
            if (files.state().role() != SiteRole.STANDBY || System.nanoTime() - frozenUntil < 0) {
                return PERIOD;
            }
            scrub(open, scrubBytesPerSecond * PERIOD.toMillis() / 1000);
            if (follower == null) {
                follower = open.follow(primary, poller);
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
        } catch (HistoryDivergedException e) {
            report(
                    e.getMessage()
                            + ". This node keeps its copy, which has writes that the primary lacks: see docs/operations/standby.md");
            return RETRY_PAUSE;
        } catch (IOException | RuntimeException e) {
            LOG.debug("Failed to update the standby's files", e);
            closeReplica();
            report((e instanceof IOException io ? FileFailure.text(io) : String.valueOf(e.getMessage()))
                    + ". If the files are damaged, " + repairAdvice());
            return RETRY_PAUSE;
        } finally {
            lock.unlock();
        }
    }

    /** Keeps a restart from making a damaged node look healthy. */
    private DurableFile damageFile() {
        return new DurableFile(files.replica().resolve("damaged"));
    }

    private String repairAdvice() {
        return "stop the node and move " + files.replica() + " away to copy everything again";
    }

    private void scrub(StandbyReplica open, long bytes) {
        if (bytes > 0 && System.nanoTime() - scrubFrom >= 0 && open.applied().isConsistent()) {
            var isOver = advance(scrub, open, bytes);
            scrubFrom = Math.max(scrubFrom, System.nanoTime() - PERIOD.toNanos())
                    + (isOver ? SCRUB_PAUSE : PERIOD).toNanos();
            scrub = isOver ? new StandbyScrub() : scrub;
        }
    }

    /** Returns whether the round is over. */
    private boolean advance(StandbyScrub round, StandbyReplica open, long bytes) {
        try {
            if (!round.advance(open, bytes)) {
                return false;
            }
            damage = Optional.empty();
            damageFile().delete();
        } catch (IOException e) {
            var text = e.getMessage() + ": " + repairAdvice();
            if (damage.isEmpty()) {
                LOG.error("This node cannot take over, because {}", text);
            }
            damage = Optional.of(text);
            damageFile().write(text);
        }
        return true;
    }

    @Override
    public Optional<String> damage() {
        return damage;
    }

    @Override
    public List<String> unverifiedCopies() {
        return unverifiedCopies;
    }

    @Override
    public void verify() throws IOException, InterruptedException {
        var round = new StandbyScrub();
        for (var isOver = false; !isOver; ) {
            lock.lockInterruptibly();
            try {
                var open = openComplete();
                open.log().requireSameHistory();
                isOver = advance(round, open, VERIFY_SLICE_BYTES);
                if (isOver && damage.isPresent()) {
                    scrub = new StandbyScrub(); // The running round may have passed the damage before it occurred.
                    throw new IOException(damage.get());
                }
            } finally {
                lock.unlock();
            }
        }
    }

    /** Returns the metadata in the copy of shard 0, which is empty while there is none. */
    public ClusterFiles metadata() {
        return new ClusterFiles(() -> Optional.ofNullable(metadata)
                .orElseThrow(() -> new IllegalStateException("there is no copy of shard 0")));
    }

    private StandbyReplica openComplete() throws IOException {
        if (thread.isShutdown()) {
            throw new IOException("it is stopping");
        }
        var open = open();
        if (!open.applied().isConsistent()) {
            resume();
            throw new IOException("it has no complete copy yet");
        }
        return open;
    }

    private StandbyReplica open() throws IOException {
        if (replica == null) {
            var guard = new FreeSpaceGuard(
                    files.home().data().toFile()::getUsableSpace,
                    MIN_FREE_BYTES,
                    thread::isShutdown,
                    "free some space");
            applied = new Applied(applied.progress(), false, null);
            replica = new StandbyReplica(
                    files.replica(), files.home().data(), files.state().other().cluster(), guard, System::nanoTime);
            applied = new Applied(SiteStatus.Progress.NONE, false, null);
            publish(replica, 0, 0);
        }
        return replica;
    }

    private void publish(StandbyReplica open, long untilMillis, long bytesBehind) {
        metadata = open.stores().stream().findFirst().orElse(null);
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

    @Override
    public Applied applied() {
        return applied;
    }

    @Override
    public <T> T frozen(Action<T> action) throws IOException, InterruptedException {
        frozenUntil = System.nanoTime() + FREEZE_MAX.toNanos();
        do {
            primary.abortRead();
        } while (!lock.tryLock(PERIOD.toMillis(), TimeUnit.MILLISECONDS));
        try {
            var open = openComplete();
            closeFollower();
            open.dropUnapplied();
            var result = action.perform(new FrozenReplica(open));
            frozenUntil = System.nanoTime() + FREEZE_MAX.toNanos();
            return result;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void resume() {
        frozenUntil = System.nanoTime();
    }

    private void closeFollower() {
        if (follower != null) {
            follower.close();
            follower = null;
        }
    }

    private void closeReplica() {
        metadata = null;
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

    private final class FrozenReplica implements StandbyCopy.Frozen {
        private final StandbyReplica open;

        FrozenReplica(StandbyReplica open) {
            this.open = open;
        }

        @Override
        public String hash() {
            return open.hash();
        }

        @Override
        public List<Long> lastWrites() {
            return open.lastWrites();
        }

        @Override
        public byte[] entriesAfter(List<Long> indexes, List<Long> lastWrites) throws IOException {
            return open.entriesAfter(indexes, lastWrites).encode();
        }

        @Override
        public void append(byte[] entries) throws IOException {
            try {
                var batch = LogBatch.of(ByteBuffer.wrap(entries));
                open.log().append(batch);
                open.apply(batch);
                publish(open, 0, 0);
            } catch (IOException | RuntimeException e) {
                closeReplica();
                throw e;
            }
        }

        @Override
        public void checkpoint() throws IOException {
            open.checkpoint();
        }
    }
}
