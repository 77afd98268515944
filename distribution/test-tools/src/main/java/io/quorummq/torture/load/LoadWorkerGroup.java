/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * A group of threads in the fault-injection test that do the same kind of work until they
 * are stopped.
 */
final class LoadWorkerGroup {
    private static final int FRAMES_SHOWN_MAX = 25;

    private final LongSupplier nanoTime;
    private final Duration stopMax;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Thread> threads = new ArrayList<>();
    private final ConcurrentLinkedQueue<String> deaths = new ConcurrentLinkedQueue<>();

    /**
     * Creates an empty group.
     *
     * @param stopMax a worker that does not stop within this time is considered to be hanging
     */
    LoadWorkerGroup(LongSupplier nanoTime, Duration stopMax) {
        this.nanoTime = nanoTime;
        this.stopMax = stopMax;
    }

    /** Starts a worker, which must return soon after it {@linkplain #isStopped is stopped}. */
    void start(String name, WorkerTask work) {
        var thread = new Thread(() -> runAndRecordFailure(name, work), "torture-" + name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void runAndRecordFailure(String name, WorkerTask work) {
        try {
            work.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception | Error e) {
            // Broker failures never end a client, so this is a bug in the load generator and must not go unnoticed.
            deaths.add("client " + name + " died: " + e + formatStackTrace(e.getStackTrace()));
        }
    }

    /** Returns whether the workers should stop. Also returns true if the current thread has been interrupted. */
    boolean isStopped() {
        return stopped.getCount() == 0 || Thread.currentThread().isInterrupted();
    }

    /** Waits for the given time, and returns false if the workers should stop. */
    boolean pause(long nanos) throws InterruptedException {
        return nanos <= 0 ? !isStopped() : !stopped.await(nanos, TimeUnit.NANOSECONDS);
    }

    /** Tells all workers to stop after their current operations, and waits for them. */
    void stop() throws InterruptedException {
        stopped.countDown();
        join(stopMax);
        var hanging = threads.stream().filter(Thread::isAlive).toList();
        if (!hanging.isEmpty()) {
            throw new LoadFailure(hanging.stream()
                    .map(thread -> "client " + thread.getName() + " is still running " + stopMax.toSeconds()
                            + " s after it was told to stop" + formatStackTrace(thread.getStackTrace()))
                    .collect(Collectors.joining("\n")));
        }
        requireNoDeaths();
    }

    /** Waits up to the given time for all workers to finish. */
    void join(Duration max) throws InterruptedException {
        var end = nanoTime.getAsLong() + max.toNanos();
        for (var thread : threads) {
            thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(end - nanoTime.getAsLong())));
        }
    }

    /** Fails if a worker has terminated with an exception. */
    void requireNoDeaths() {
        if (!deaths.isEmpty()) {
            throw new LoadFailure(String.join("\n", deaths));
        }
    }

    /** Stops all workers immediately by interrupting them. */
    void interrupt() {
        stopped.countDown();
        threads.forEach(Thread::interrupt);
    }

    private static String formatStackTrace(StackTraceElement[] stack) {
        return Arrays.stream(stack)
                .limit(FRAMES_SHOWN_MAX)
                .map(frame -> "\n    at " + frame)
                .collect(Collectors.joining());
    }

    /** The task that a worker runs. */
    interface WorkerTask {
        void run() throws Exception;
    }
}
