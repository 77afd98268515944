/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread pool that keeps few threads active, because waking a thread costs more than most tasks. Tasks may still
 * block: a watcher thread activates more threads while queued tasks are not being taken.
 */
public final class LazyWakeupThreadPool extends AbstractExecutorService {
    /** The recommended number of active threads for a pool that shares the machine with the network threads. */
    public static final int HALF_THE_PROCESSORS = (Runtime.getRuntime().availableProcessors() + 1) / 2;

    private static final Logger LOG = LoggerFactory.getLogger(LazyWakeupThreadPool.class);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int QUIET_LOOKS_MAX = 4;

    /**
     * The number of checks after which a thread that is still in the same task counts as stalled, even if it is not
     * blocked.
     */
    private static final int RUNNING_LOOKS_MAX = 10;

    private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final int awakeUsual;
    private final int threadsMax;
    private final ThreadFactory threads;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final ArrayDeque<Worker> idle = new ArrayDeque<>();
    private final List<Worker> workers = new ArrayList<>();
    private @Nullable Thread watcher;
    private boolean isWatched;
    private int quietLooks;
    private int awake;
    private int extraThreads;

    private boolean isShutdown;

    /**
     * Creates a pool without starting any threads.
     *
     * @param awakeUsual the number of threads that are active at once while none is stalled
     */
    public LazyWakeupThreadPool(int awakeUsual, int threadsMax, ThreadFactory threads) {
        this.awakeUsual = awakeUsual;
        this.threadsMax = threadsMax;
        this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
        Thread sleeper;
        synchronized (this) {
            if (isShutdown) {
                throw new RejectedExecutionException("the task was rejected because the pool is shut down");
            }
            tasks.addLast(task);
            sleeper = awake < awakeUsual ? activateWorker() : watcherIfAsleep();
        }
        // Unparks outside the lock, because the thread would otherwise wake up only to block on it.
        LockSupport.unpark(sleeper);
    }

    /**
     * Activates one more worker and returns its thread for unparking, or returns null if the pool is at its maximum
     * size.
     */
    private @Nullable Thread activateWorker() {
        var worker = idle.pollLast();
        if (worker == null) {
            if (workers.size() - extraThreads >= threadsMax) {
                return null;
            }
            worker = new Worker();
            worker.thread.start();
            workers.add(worker);
        }
        worker.state = State.AWAKE;
        awake++;
        return worker.thread;
    }

    private @Nullable Thread watcherIfAsleep() {
        quietLooks = 0;
        if (isWatched) {
            return null;
        }
        if (watcher == null) {
            var made = threads.newThread(this::watch);
            made.start();
            watcher = made;
        }
        isWatched = true;
        return watcher;
    }

    private void watch() {
        while (true) {
            LockSupport.parkNanos(LOOK_NANOS);
            boolean sleeps;
            synchronized (this) {
                if (isShutdown && tasks.isEmpty()) {
                    return;
                }
                checkWorkers();
                isWatched = !tasks.isEmpty() || ++quietLooks < QUIET_LOOKS_MAX;
                sleeps = !isWatched;
            }
            if (sleeps) {
                LockSupport.park(this);
            }
        }
    }

    private void checkWorkers() {
        var waiting = 0;
        var running = 0;
        for (var worker : workers) {
            if (worker.state == State.HELD_UP && worker.waits()) {
                waiting++;
            } else if (worker.state == State.HELD_UP) {
                running++;
            }
        }
        for (var worker : workers) {
            if (worker.state == State.AWAKE && worker.isHeldUp(running)) {
                worker.state = State.HELD_UP;
                awake--;
            }
        }
        if (awake < awakeUsual) {
            // Activates as many threads as are blocked, so that a burst of blocking tasks is not served at one task per
            // check.
            for (var more = Math.min(tasks.size(), Math.max(waiting, awakeUsual - awake)); more > 0; more--) {
                LockSupport.unpark(activateWorker());
            }
        }
    }

    /**
     * Runs a call that waits for another process, and raises the maximum size by one meanwhile. That process may itself be waiting
     * for a task of this pool.
     */
    public <T> T withExtraThread(Callable<T> wait) throws Exception {
        changeExtraThreads(1);
        try {
            return wait.call();
        } finally {
            changeExtraThreads(-1);
        }
    }

    private synchronized void changeExtraThreads(int change) {
        extraThreads += change;
    }

    /** Returns the number of worker threads. */
    public synchronized int threads() {
        return workers.size();
    }

    /** Returns the number of idle worker threads. */
    public synchronized int idleThreads() {
        return idle.size();
    }

    @Override
    public synchronized void shutdown() {
        isShutdown = true;
        idle.forEach(worker -> LockSupport.unpark(worker.thread));
        LockSupport.unpark(watcher);
        notifyAll();
    }

    @Override
    public synchronized List<Runnable> shutdownNow() {
        var left = List.copyOf(tasks);
        tasks.clear();
        shutdown();
        workers.forEach(worker -> worker.thread.interrupt());
        return left;
    }

    @Override
    public synchronized boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public synchronized boolean isTerminated() {
        return isShutdown && workers.isEmpty();
    }

    @Override
    public synchronized boolean awaitTermination(long time, TimeUnit unit) throws InterruptedException {
        var end = System.nanoTime() + unit.toNanos(time);
        while (!isTerminated() && end - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
        }
        return isTerminated();
    }

    /**
     * Shuts the pool down and interrupts the tasks that have not finished within the given time. Returns whether all
     * tasks finished in time.
     */
    public boolean shutdownAndAwait(Duration patience) throws InterruptedException {
        shutdown();
        var isDone = awaitTermination(patience.toNanos(), TimeUnit.NANOSECONDS);
        if (!isDone) {
            shutdownNow();
        }
        return isDone;
    }

    private enum State {
        AWAKE,
        HELD_UP,
        IDLE,
        ENDED
    }

    private final class Worker {
        private final Thread thread = threads.newThread(this::work);
        private State state = State.AWAKE;
        private boolean hasTask;
        private int looks;
        private long idleSince;

        /**
         * Returns whether this worker is stalled. The threshold grows with the number of long-running workers, because
         * the CPUs are then likely to be saturated and another thread would not help.
         */
        private boolean isHeldUp(int othersRunning) {
            return hasTask && (++looks >= RUNNING_LOOKS_MAX * (1 + othersRunning) || (looks > 1 && waits()));
        }

        private boolean waits() {
            return thread.getState() != Thread.State.RUNNABLE;
        }

        private void work() {
            while (true) {
                Runnable task;
                synchronized (LazyWakeupThreadPool.this) {
                    // Clears an interrupt that was meant for the previous task.
                    Thread.interrupted();
                    task = next();
                    if (state == State.ENDED) {
                        return;
                    }
                }
                if (task == null) {
                    LockSupport.parkNanos(this, IDLE_NANOS_MAX);
                } else {
                    run(task);
                }
            }
        }

        private @Nullable Runnable next() {
            if (state != State.IDLE) {
                awake -= state == State.AWAKE ? 1 : 0;
                // A worker that was just woken takes a task regardless of how many are active.
                var task = !hasTask || awake < awakeUsual ? tasks.pollFirst() : null;
                hasTask = task != null;
                looks = 0;
                if (hasTask) {
                    state = State.AWAKE;
                    awake++;
                    if (!tasks.isEmpty()) {
                        LockSupport.unpark(watcherIfAsleep());
                    }
                    return task;
                }
                state = State.IDLE;
                idleSince = System.nanoTime();
                idle.addLast(this);
            }
            if (isShutdown || System.nanoTime() - idleSince >= IDLE_NANOS_MAX) {
                state = State.ENDED;
                idle.remove(this);
                workers.remove(this);
                LazyWakeupThreadPool.this.notifyAll();
            }
            return null;
        }

        private void run(Runnable task) {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                LOG.error(
                        "Uncaught exception in a thread pool task;"
                                + " the task is abandoned, and the thread continues with other tasks",
                        e);
            }
        }
    }
}
