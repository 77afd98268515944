/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates the threads and executors of the server. All threads are daemons, and those of one executor share its name. */
public final class Threads {
    private Threads() {}

    /** Runs a deeply recursive task on a daemon thread with the given stack size. */
    public static void startWithStack(String name, long stackBytes, FutureTask<?> task) {
        var thread = new Thread(null, task, name, stackBytes);
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns a factory for a pool that is created elsewhere, or for a thread that is started later. */
    public static ThreadFactory factory(String name) {
        return task -> {
            var thread = new Thread(task, name);
            thread.setDaemon(true);
            // A pool creates its threads on whichever thread submits a task, such as the JDK's shared timer. In an
            // embedded broker, that thread may have the application's loader, in which Artemis finds no protocols.
            thread.setContextClassLoader(Threads.class.getClassLoader());
            return thread;
        };
    }

    /** Runs the task on a new thread. */
    public static Thread start(String name, Runnable task) {
        var thread = factory(name).newThread(task);
        thread.start();
        return thread;
    }

    /** Returns an executor that runs its tasks in order. */
    public static ExecutorService single(String name) {
        return Executors.newSingleThreadExecutor(factory(name));
    }

    /** Returns an executor that has a thread for each running task. */
    public static ExecutorService cached(String name) {
        return Executors.newCachedThreadPool(factory(name));
    }

    /** Returns a pool that keeps its threads, and rejects a task if {@code waitingMax} others are waiting. */
    public static ThreadPoolExecutor fixed(String name, int threads, int waitingMax) {
        return new ThreadPoolExecutor(
                threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(waitingMax), factory(name));
    }

    /** Returns a pool whose threads exit when idle, so that it need not be shut down. Any number of tasks may wait. */
    public static ThreadPoolExecutor onDemand(String name, int threadsMax, Duration idleMax) {
        return exitingWhenIdle(fixed(name, threadsMax, Integer.MAX_VALUE), idleMax);
    }

    /** Returns a timer with one thread. */
    public static ScheduledThreadPoolExecutor timer(String name) {
        var timer = new ScheduledThreadPoolExecutor(1, factory(name));
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    /** Returns a timer that discards new tasks once it is shut down, instead of rejecting them. */
    public static ScheduledThreadPoolExecutor discardingTimer(String name, int threads) {
        var timer = timer(name);
        timer.setCorePoolSize(threads);
        timer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        return timer;
    }

    /** Lets the threads of a pool or timer exit when idle, and returns it. */
    public static <T extends ThreadPoolExecutor> T exitingWhenIdle(T pool, Duration idleMax) {
        pool.setKeepAliveTime(idleMax.toNanos(), TimeUnit.NANOSECONDS);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
