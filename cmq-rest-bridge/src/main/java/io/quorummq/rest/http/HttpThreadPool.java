/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.thread.LazyWakeupThreadPool;
import io.quorummq.core.thread.Threads;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.util.component.AbstractLifeCycle;
import org.eclipse.jetty.util.thread.ThreadPool;

/**
 * A thread pool for Jetty that keeps only a few threads active. Under a burst of requests, Jetty's default pool
 * activates all its threads, which then compete for CPU with each other, with the Raft log, and with the JIT compiler
 * on a freshly started node.
 */
final class HttpThreadPool extends AbstractLifeCycle implements ThreadPool {
    private static final int STOP_SECONDS_MAX = 2;

    private final int threadsMax;
    private final LazyWakeupThreadPool pool;

    HttpThreadPool(int threadsMax) {
        this.threadsMax = threadsMax;
        pool = new LazyWakeupThreadPool(
                LazyWakeupThreadPool.HALF_THE_PROCESSORS, threadsMax, Threads.factory("cmq-http"));
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    @Override
    public int getThreads() {
        return pool.threads();
    }

    @Override
    public int getIdleThreads() {
        return pool.idleThreads();
    }

    @Override
    public boolean isLowOnThreads() {
        return getThreads() - getIdleThreads() >= threadsMax;
    }

    @Override
    public void join() throws InterruptedException {
        pool.awaitTermination(Integer.MAX_VALUE, TimeUnit.SECONDS);
    }

    @Override
    protected void doStop() throws InterruptedException {
        pool.shutdownAndAwait(Duration.ofSeconds(STOP_SECONDS_MAX));
    }
}
