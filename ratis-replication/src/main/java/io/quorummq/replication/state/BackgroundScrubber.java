/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.state;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.Scrub;
import io.quorummq.replication.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads all files of this replica repeatedly at a low rate, so that damage is found before the data is needed. */
public final class BackgroundScrubber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundScrubber.class);
    private static final long SLICE_BYTES = 1 << 20;
    private static final long CLOSE_SECONDS_MAX = 10;

    private final Supplier<Store> files;
    private final ScrubRate pace;
    private final InstantSource wall;
    private final LongSupplier nanoTicker;
    private final Consumer<DamageException> found;
    private final ScheduledExecutorService thread;
    private volatile @Nullable ScrubRound last;
    private volatile boolean closed;
    private @Nullable ScrubProgress slow;
    private boolean resting;
    private long restedFromNanos;

    /** The read rate of the periodic scrub rounds, where 0 disables them, and the pause after each round. */
    public record ScrubRate(long bytesPerSecond, Duration rest) {
        public ScrubRate {
            if (bytesPerSecond < 0 || rest.isNegative()) {
                throw new IllegalArgumentException("invalid scrub rate of " + bytesPerSecond
                        + " bytes per second or pause of " + rest + ": neither may be negative");
            }
        }
    }

    /** The result of reading all files once. Each damaged block is identified by file and offset. */
    public record ScrubRound(Instant finished, long files, long bytes, List<DamageException> damage) {
        public ScrubRound {
            damage = List.copyOf(damage);
        }
    }

    /** The progress of one round. A round belongs to one store instance, and a new instance starts a new round. */
    private static final class ScrubProgress {
        private final Store store;
        private final Scrub scrub;
        private final List<DamageException> damage = new ArrayList<>();
        private long bytes;

        ScrubProgress(Store store) {
            this.store = store;
            scrub = store.scrub();
        }
    }

    /**
     * Creates a scrubber.
     *
     * @param files supplies the currently open store; throws {@link IllegalStateException} while it is closed
     * @param found receives each damaged block, every time it is found
     */
    public BackgroundScrubber(
            String shard,
            Supplier<Store> files,
            ScrubRate pace,
            InstantSource wall,
            LongSupplier nanoTicker,
            Consumer<DamageException> found) {
        this.files = files;
        this.pace = pace;
        this.wall = wall;
        this.nanoTicker = nanoTicker;
        this.found = found;
        thread = Threads.timer("scrub-" + shard);
    }

    /** Starts the periodic rounds. */
    public void start() {
        if (pace.bytesPerSecond() > 0) {
            BackgroundTasks.every(thread, Duration.ofSeconds(1), this::tick);
        }
    }

    /**
     * Reads all files now, as fast as the disk allows. The future fails if the files are closed or not yet readable.
     */
    public CompletableFuture<ScrubRound> scrubNow() {
        try {
            return CompletableFuture.supplyAsync(this::readAll, thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new IllegalStateException(
                    "the scrubber has been stopped, so the file checksums cannot be verified", e));
        }
    }

    /** Returns the last completed round, whether periodic or on demand. */
    public Optional<ScrubRound> last() {
        return Optional.ofNullable(last);
    }

    @Override
    public void close() {
        closed = true;
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn(
                        "The scrubber, which verifies file checksums in the background, did not stop within {} s; closing without waiting for it",
                        CLOSE_SECONDS_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private ScrubRound readAll() {
        var round = new ScrubProgress(files.get());
        while (true) {
            if (closed) {
                throw new IllegalStateException(
                        "the scrubber has been stopped, so the file checksums cannot be verified");
            }
            var finished = read(round, SLICE_BYTES);
            if (finished.isPresent()) {
                return finished.get();
            }
        }
    }

    /**
     * Reads one second's share of the periodic round. Does nothing while the files are closed, while the log is being
     * replayed, or during the pause after a round.
     */
    void tick() {
        try {
            if (resting
                    && nanoTicker.getAsLong() - restedFromNanos < pace.rest().toNanos()) {
                return;
            }
            resting = false;
            var store = files.get();
            var round = slow;
            if (store.redoing()) {
                return;
            }
            if (round == null || round.store != store) {
                round = new ScrubProgress(store);
                slow = round;
            }
            if (read(round, pace.bytesPerSecond()).isPresent()) {
                slow = null;
                resting = true;
                restedFromNanos = nanoTicker.getAsLong();
            }
        } catch (IllegalStateException e) {
            LOG.debug("Scrubbing is suspended because the files are closed", e);
            slow = null;
        } catch (RuntimeException | Error e) {
            LOG.warn("Scrubbing (the background verification of file checksums) failed; starting a new round", e);
            slow = null;
        }
    }

    private Optional<ScrubRound> read(ScrubProgress round, long bytesMax) {
        var report = round.scrub.run(bytesMax);
        round.bytes += report.bytesRead();
        for (var damage : report.damage()) {
            LOG.error("Scrubbing found an error: {}", damage.getMessage());
            round.damage.add(damage);
            found.accept(damage);
        }
        if (!report.roundFinished()) {
            return Optional.empty();
        }
        var finished =
                new ScrubRound(wall.instant(), round.store.table().names().size(), round.bytes, round.damage);
        last = finished;
        return Optional.of(finished);
    }
}
