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

/** Threads that do the same kind of work until they are told to stop. */
final class Workers {
    private static final int FRAMES_SHOWN_MAX = 25;

    private final LongSupplier nanoTime;
    private final Duration stopMax;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Thread> threads = new ArrayList<>();
    private final ConcurrentLinkedQueue<String> deaths = new ConcurrentLinkedQueue<>();

    /**
     * No workers yet.
     *
     * @param stopMax a worker hangs that does not end by itself within this time
     */
    Workers(LongSupplier nanoTime, Duration stopMax) {
        this.nanoTime = nanoTime;
        this.stopMax = stopMax;
    }

    /** Starts a worker, which is to return soon after it {@linkplain #isStopped was stopped}. */
    void start(String name, Work work) {
        var thread = new Thread(() -> guarded(name, work), "torture-" + name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void guarded(String name, Work work) {
        try {
            work.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception | Error e) {
            // a failure of the broker does not end a client, so this one is a fault of ours that nobody may overlook
            deaths.add("client " + name + " died: " + e + at(e.getStackTrace()));
        }
    }

    /** Whether the workers are to end; true for a thread that was interrupted, too. */
    boolean isStopped() {
        return stopped.getCount() == 0 || Thread.currentThread().isInterrupted();
    }

    /** Waits; false if the workers are to end. */
    boolean pause(long nanos) throws InterruptedException {
        return nanos <= 0 ? !isStopped() : !stopped.await(nanos, TimeUnit.NANOSECONDS);
    }

    /** Tells all to end after what they are doing, and waits for them. */
    void stop() throws InterruptedException {
        stopped.countDown();
        join(stopMax);
        var hanging = threads.stream().filter(Thread::isAlive).toList();
        if (!hanging.isEmpty()) {
            throw new LoadFailure(hanging.stream()
                    .map(thread -> "client " + thread.getName() + " is still running " + stopMax.toSeconds()
                            + " s after it was told to stop" + at(thread.getStackTrace()))
                    .collect(Collectors.joining("\n")));
        }
        requireNoDeaths();
    }

    /** Waits until all have ended, but no longer than this. */
    void join(Duration max) throws InterruptedException {
        var end = nanoTime.getAsLong() + max.toNanos();
        for (var thread : threads) {
            thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(end - nanoTime.getAsLong())));
        }
    }

    /** Fails if a worker has ended by an exception. */
    void requireNoDeaths() {
        if (!deaths.isEmpty()) {
            throw new LoadFailure(String.join("\n", deaths));
        }
    }

    /** Ends all at once, whatever they are doing. */
    void interrupt() {
        stopped.countDown();
        threads.forEach(Thread::interrupt);
    }

    private static String at(StackTraceElement[] stack) {
        return Arrays.stream(stack)
                .limit(FRAMES_SHOWN_MAX)
                .map(frame -> "\n    at " + frame)
                .collect(Collectors.joining());
    }

    /** The life of a worker. */
    interface Work {
        void run() throws Exception;
    }
}
