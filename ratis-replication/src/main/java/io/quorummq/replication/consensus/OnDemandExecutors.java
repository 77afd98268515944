/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.DaemonThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates executors whose threads exit when idle. The executors are never shut down and never reject a task, because
 * failures must be reported even after closing.
 */
final class OnDemandExecutors {
    private static final long IDLE_SECONDS_MAX = 10;

    private OnDemandExecutors() {}

    /** Returns a single-threaded executor, so that callbacks run in order. */
    static Executor singleThread(String name) {
        return upTo(1, name);
    }

    static Executor upTo(int threads, String name) {
        var pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS_MAX,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DaemonThreadFactory(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
