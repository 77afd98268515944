/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.core.thread.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The threads and timers of one process. None of its tasks starts after the process has ended. */
final class SimulatedScheduler implements Scheduler {
    private final EventLoop loop;
    private boolean isAlive = true;
    private int stepsUntilCrash;
    private long pausedUntil;
    private Runnable crash = () -> {};

    SimulatedScheduler(EventLoop loop) {
        this.loop = loop;
    }

    boolean isAlive() {
        return isAlive;
    }

    void end() {
        isAlive = false;
    }

    /** Runs the action at a later {@link #step}, or never if the count is 0. */
    void crashAfter(int steps, Runnable action) {
        stepsUntilCrash = steps;
        crash = action;
    }

    /** Marks a point at which the process changes something outside its memory, and returns whether it survives. */
    boolean step() {
        if (isAlive && stepsUntilCrash > 0 && --stepsUntilCrash == 0) {
            loop.reached("crash inside a task");
            crash.run();
        }
        return isAlive;
    }

    void schedule(Duration delay, Runnable task) {
        loop.after(delay, () -> runWhenResumed(task));
    }

    void runWhenResumed(Runnable task) {
        if (isPaused()) {
            schedule(Duration.ofNanos(pausedUntil - loop.now()).plus(loop.millis(0, 5)), task);
        } else if (isAlive) {
            task.run();
        }
    }

    /** Stops the process for some time, as a long garbage collection or a suspended virtual machine does. */
    void pause(Duration time) {
        pausedUntil = loop.now() + time.toNanos();
    }

    boolean isPaused() {
        return loop.now() < pausedUntil;
    }

    @Override
    public void execute(Runnable task) {
        schedule(loop.chance(0.002) ? loop.millis(1, 300) : loop.millis(0, 0.2), task);
    }

    @Override
    public long nanoTime() {
        return loop.now();
    }

    @Override
    public Executor delayed(Duration delay, Executor target) {
        return task -> schedule(delay, () -> target.execute(task));
    }

    @Override
    public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration limit) {
        schedule(limit, () -> {
            if (!future.isDone()) {
                future.completeExceptionally(new TimeoutException());
            }
        });
        return future;
    }

    @Override
    public <T> T await(CompletableFuture<T> future, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        loop.runUntil(() -> future.isDone() || !isAlive, limit);
        return future.get(0, TimeUnit.SECONDS);
    }

    @Override
    public void sleep(Duration time) throws InterruptedException {
        loop.runFor(time);
        if (loop.violation().isPresent()) {
            throw new InterruptedException("the history has ended");
        }
    }

    @Override
    public ExecutorService newPool(String name, int threadsMax, int waitingMax) {
        return new Pool(threadsMax);
    }

    /** Starts its tasks in order. A task that blocks keeps its thread. */
    private final class Pool extends AbstractExecutorService {
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private int idleThreads;
        private boolean isShutdown;

        Pool(int threads) {
            idleThreads = threads;
        }

        @Override
        public void execute(Runnable task) {
            if (!isShutdown) {
                waiting.add(task);
                startNext();
            }
        }

        private void startNext() {
            if (idleThreads > 0 && !waiting.isEmpty()) {
                idleThreads--;
                var task = waiting.remove();
                SimulatedScheduler.this.execute(() -> {
                    task.run();
                    idleThreads++;
                    startNext();
                });
            }
        }

        @Override
        public void shutdown() {
            isShutdown = true;
        }

        @Override
        public List<Runnable> shutdownNow() {
            shutdown();
            waiting.clear();
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return isShutdown;
        }

        @Override
        public boolean isTerminated() {
            return isShutdown;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return isShutdown;
        }
    }
}
