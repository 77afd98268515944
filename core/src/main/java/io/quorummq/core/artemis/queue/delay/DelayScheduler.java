/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.queue.delay.DurableCommit.StoreStoppedException;
import io.quorummq.core.delay.DelayIndex;
import io.quorummq.core.delay.TimingWheel.Bucket;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.thread.Threads;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single thread that moves delayed messages from the delay buckets (internal queues on disk) to their destination
 * queues. In each round it first moves the messages that are due, then reads the buckets that are due, and then runs
 * one step of each kind of long-running job.
 */
final class DelayScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DelayScheduler.class);

    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(40);
    /**
     * The longest pause between rounds. It limits how late a message is delivered without a wake-up, and how long it
     * takes to notice that the clock was advanced.
     */
    private static final long PAUSE_MILLIS_MAX = 1000;

    private static final long PAUSE_MILLIS = 50;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CLOSE_SECONDS_MAX = 10;

    private final BucketRegistry buckets;
    private final DelayIndex index;
    private final DeliveryPlanner planner;
    private final DelayedMessageMover mover;

    private final InstantSource clock;

    /** Runs about once a second while all buckets are counted and none is being searched. */
    private final Runnable whenIdle;

    private final ScheduledThreadPoolExecutor thread = Threads.timer("quorummq-delays");

    private final OpenBuckets open;
    private final Set<Bucket> cascading = new HashSet<>();
    private final BucketCountTracker counts;
    private final Queue<DelayJob> asked = new ConcurrentLinkedQueue<>();
    private final Deque<DelayJob> searches = new ArrayDeque<>();
    /** The pending cascades, which run one at a time. */
    private final Deque<CascadeJob> cascades = new ArrayDeque<>();

    private @Nullable ScheduledFuture<?> next;
    private BooleanSupplier arePrepared = () -> false;

    /** The work that precedes all other after a start, or null when it is done. */
    private volatile @Nullable InterruptedCascades interrupted;

    /** The uncounted buckets whose time had come at the start, each with the time after which messages must wait for it. */
    private final Map<Bucket, Long> overdue = new HashMap<>();

    /** The places of the due messages that are on their way into a bucket, with their numbers. Copies for a topic share a place. */
    private final Map<DueOrder, Integer> expected = new ConcurrentSkipListMap<>();

    private volatile long startMillis;
    private long lastIdleNanos = System.nanoTime();
    private volatile boolean started;
    private volatile boolean woken;
    private volatile boolean ended;
    /** The earliest due time of the messages that have been read. The index does not track these. */
    private volatile long firstDue = Long.MAX_VALUE;

    DelayScheduler(
            BucketRegistry buckets,
            DelayDestinations destinations,
            DelayIndex index,
            DeliveryPlanner planner,
            DelayedMessageMover mover,
            long memoryBytes,
            InstantSource clock,
            Runnable whenIdle) {
        this.buckets = buckets;
        this.open = new OpenBuckets(destinations, index, planner, mover, memoryBytes, clock);
        this.counts = new BucketCountTracker(buckets, index);
        this.index = index;
        this.planner = planner;
        this.mover = mover;

        this.clock = clock;
        this.whenIdle = whenIdle;
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /**
     * Starts the scheduler with the buckets that a previous leader may have filled.
     *
     * @param arePrepared whether transactions prepared under the previous leader are still open; there is no
     *     notification of the messages that they commit
     * @param isLate whether producers have already had time to send
     */
    void start(BooleanSupplier arePrepared, boolean isLate) {
        this.arePrepared = arePrepared;
        startMillis = clock.millis();
        interrupted = new InterruptedCascades(
                buckets,
                new StoredBucketOrder(planner, startMillis, isLate),
                queue -> new CascadeJob(queue, planner, index, mover, clock, null));
        started = true;
        schedule(0);
    }

    boolean hasCountedOnce() {
        return counts.wereComplete();
    }

    boolean hasFinalCounts() {
        return counts.areFinal();
    }

    /** Returns whether all buckets have been counted. */
    boolean hasCounted() {
        return counts.areComplete();
    }

    /** Returns the earliest due time of the messages that were read but not delivered, as of the last round. */
    OptionalLong firstDue() {
        var first = firstDue;
        return first == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(first);
    }

    /** Submits a job, which runs interleaved with the scheduler's other work. */
    void submit(DelayJob job) {
        asked.add(job);
        if (ended) {
            job.close();
        }
        wake();
    }

    /**
     * Schedules a recount of these buckets for when they are idle. Must be called on the scheduler thread, when a
     * {@link #submit submitted} job finishes.
     */
    void recount(Collection<Bucket> inDoubt) {
        counts.recount(inDoubt);
    }

    /** Makes the messages after the given place wait until one for that place has arrived in its bucket. */
    void expect(DueOrder place, CompletableFuture<?> arrival) {
        expected.merge(place, 1, Integer::sum);
        BackgroundTasks.whenDone(arrival, (_, _) -> {
            expected.computeIfPresent(place, (_, count) -> count == 1 ? null : count - 1);
            wake();
        });
    }

    /** Schedules a round immediately. */
    void wake() {
        if (!woken) {
            woken = true;
            schedule(0);
        }
    }

    /** Runs an extra round. The future tells whether more messages may be due by the given time. */
    CompletableFuture<Boolean> roundUntil(long time) {
        return new FutureExecutor(thread).call(() -> {
            var pause = work();
            schedule(pause);
            return pause == 0
                    || index.toVisit(time).stream()
                            .anyMatch(bucket -> !open.contains(bucket) && index.firstDue(bucket) <= time);
        });
    }

    /**
     * Schedules the next round. Does nothing before {@link #start}, because a bucket would otherwise be searched before
     * it is counted.
     */
    private synchronized void schedule(long delayMillis) {
        if (!started) {
            return;
        }
        try {
            if (next == null || next.getDelay(TimeUnit.MILLISECONDS) > delayMillis) {
                if (next != null) {
                    next.cancel(false);
                }
                next = thread.schedule(this::run, delayMillis, TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException closing) {
            LOG.debug("Not scheduling another round because the delay scheduler is closing");
        }
    }

    private void run() {
        woken = false;
        var pause = PAUSE_MILLIS_MAX;
        try {
            pause = work();
        } catch (StoreStoppedException e) {
            LOG.debug("Stopping the delay scheduler because the store has failed or was closed", e);
            ended = true;
        } catch (RuntimeException | Error e) {
            if (ended) {
                LOG.debug("Ignoring a failure of the delay scheduler during shutdown", e);
            } else {
                LOG.error("The delay scheduler failed; it will reset its state and continue", e);
                reset();
            }
        }
        if (ended) {
            end();
            return;
        }
        synchronized (this) {
            next = null;
            schedule(woken ? 0 : pause);
        }
    }

    private void reset() {
        Optional.ofNullable(interrupted).ifPresent(InterruptedCascades::abandon);
        open.reset().forEach(counts::recount);
        searches.forEach(DelayJob::close);
        searches.clear();
        for (var cascade : cascades) {
            if (cascade.isCounting()) {
                counts.recount(cascade.queue());
            }
            cascade.close();
        }
        cascades.clear();
        cascading.forEach(bucket -> index.recordRemaining(bucket, 0));
        cascading.clear();
    }

    /** Runs one round and returns the pause before the next one, in milliseconds. */
    private long work() {
        var resuming = interrupted;
        if (resuming != null) {
            if (!resuming.step(System.nanoTime() + STEP_NANOS)) {
                return 0;
            }
            counts.start(resuming.toCount(), arePrepared);
            overdue.putAll(resuming.overdue());
            interrupted = null;
        }
        overdue.keySet().removeIf(bucket -> !counts.isUncounted(bucket) && !open.isCounting(bucket));
        var begun = clock.millis();
        openDue();
        var moreIsDue = moveDue();
        open.retry(nextDue());
        var moreToRead = open.read();
        moreIsDue |= moveDue();
        var moreToDo = stepJobs();
        counts.verifyCounts(bucket -> open.contains(bucket) || cascading.contains(bucket));
        firstDue = open.firstDue();
        if (moreIsDue || moreToRead || moreToDo || nextDue() < begun) {
            return 0;
        }
        return open.isEmpty() ? PAUSE_MILLIS_MAX : PAUSE_MILLIS;
    }

    private boolean moveDue() {
        // An expected message enters the index before it leaves the map, so the map is read first.
        var last = expected.keySet().stream().findFirst().orElse(DueOrder.END);
        var time = Math.min(clock.millis(), lastBeforeUncounted());
        return open.moveDue(last.min(DueOrder.after(time)).min(lastBeforeClosed()));
    }

    private long lastBeforeUncounted() {
        return overdue.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
    }

    /** Returns the place up to which no known message waits outside the open buckets. */
    private DueOrder lastBeforeClosed() {
        var closed = index.toVisit(clock.millis()).stream()
                .filter(bucket -> !open.contains(bucket) && !counts.isUncounted(bucket))
                .map(bucket -> bucket.isFine()
                        ? DueOrder.after(index.firstDue(bucket))
                        : DueOrder.before(index.firstDue(bucket)));
        var moving = cascades.stream().map(cascade -> DueOrder.before(cascade.holdsBackFrom()));
        return Stream.concat(closed, moving).reduce(DueOrder.END, DueOrder::min);
    }

    /** Returns the earliest time at which a known message may be due, apart from those that wait for a retry. */
    private long nextDue() {
        return Math.min(open.nextDue(), lastBeforeClosed().time());
    }

    /**
     * Opens the buckets that are due, ordered by their earliest message. An overdue coarse bucket waits for its turn, so
     * that the finer rings do not fill with several rounds.
     */
    private void openDue() {
        var now = clock.millis();
        for (var bucket : index.toVisit(now)) {
            if (open.contains(bucket) || cascading.contains(bucket) || counts.isUncounted(bucket)) {
                continue;
            }
            var due = index.firstDue(bucket);
            if (bucket.isFine() && open.makeRoomFor(due)) {
                open.open(queue(bucket), null);
            } else if (!bucket.isFine() && (due > now || (cascades.isEmpty() && open.nextDue() >= due))) {
                cascade(queue(bucket), null);
            }
        }
    }

    private void cascade(BucketQueue queue, @Nullable BucketCounter census) {
        cascading.add(queue.bucket());
        cascades.add(new CascadeJob(queue, planner, index, mover, clock, census));
    }

    private BucketQueue queue(Bucket bucket) {
        try {
            return buckets.get(bucket);
        } catch (Exception e) {
            throw new IllegalStateException(
                    "failed to open delay bucket " + bucket.name()
                            + ", an internal queue of delayed messages; they may be delivered late",
                    e);
        }
    }

    /** Runs one step of a search and one step of a cascade, so that neither starves the other. */
    private boolean stepJobs() {
        if (searches.isEmpty() && hasCounted() && System.nanoTime() - lastIdleNanos > IDLE_NANOS) {
            lastIdleNanos = System.nanoTime();
            whenIdle.run();
        }
        for (var job = asked.poll(); job != null; job = asked.poll()) {
            searches.add(job);
        }
        var searched = step(searches);
        var isCounting = cascades.isEmpty() && count();
        var cascade = cascades.peek();
        if (cascade != null && step(cascades) && cascades.peek() != cascade) {
            cascading.remove(cascade.bucket());
            open.retryCascade(cascade.bucket(), cascade.firstStuck());
        }
        return searched || isCounting || cascade != null;
    }

    /** Runs one step of the first job and removes the job when it is finished. Returns whether there was a job. */
    private static boolean step(Deque<? extends DelayJob> jobs) {
        var job = jobs.peek();
        if (job == null) {
            return false;
        }
        if (job.step(System.nanoTime() + STEP_NANOS)) {
            jobs.remove();
            job.close();
        }
        return true;
    }

    /**
     * Starts counting the next bucket, in addition to the buckets that are open because they are due. Returns whether
     * there was one.
     */
    private boolean count() {
        // The buckets that wait for the overdue ones must not keep those from being counted.
        if (!open.canOpenForCounting() && !open.closeLastAfter(lastBeforeUncounted())) {
            return counts.hasUncounted();
        }
        if (counts.isNextCoarse() && nextDue() <= startMillis) {
            return true; // Counting a coarse bucket moves its overdue messages to a finer ring, which must be emptied
            // first.
        }
        if (!counts.hasUncounted() && open.isCounting()) {
            return false; // The count is not complete until the last buckets have been read.
        }
        var next = counts.next();
        if (next.isEmpty()) {
            return false;
        }
        var queue = next.get();

        var census = new BucketCounter(queue, index, planner);
        if (queue.bucket().isFine()) {
            open.open(queue, census);
        } else {
            cascade(queue, census);
        }
        return true;
    }

    /**
     * Drops these messages from all jobs and open buckets, because the caller is handling them. A message that is taken
     * twice would be counted twice.
     */
    void withdraw(Collection<BucketEntry> messages) {
        searches.forEach(job -> job.withdraw(messages));
        cascades.forEach(job -> job.withdraw(messages));
        open.withdraw(messages);
    }

    private void end() {
        ended = true;
        Optional.ofNullable(interrupted).ifPresent(InterruptedCascades::abandon);
        open.close();
        searches.forEach(DelayJob::close);
        searches.clear();
        cascades.forEach(DelayJob::close);
        cascades.clear();
        asked.forEach(DelayJob::close);
    }

    /**
     * Stops the scheduler. A message that is being moved either arrives or stays where it was. The thread is not
     * interrupted, because that would close the files that it is reading.
     */
    @Override
    public void close() {
        ended = true;
        mover.stop();
        thread.shutdown();
        try {
            if (thread.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                end(); // The thread may have stopped between two steps of a search that a caller is waiting for.
            } else {
                LOG.warn(
                        "The delay scheduler did not stop within {} s; the shutdown continues without waiting for it",
                        CLOSE_SECONDS_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        asked.forEach(DelayJob::close);
    }
}
