/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * The worker threads and counters of additional clients of the fault-injection test that run
 * for the duration of one fault and retry requests that receive no response.
 */
public final class TemporaryClientGroup implements AutoCloseable {
    /** Numbers the groups, so that message names are unique across faults. */
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final int number = NUMBER.incrementAndGet();
    private final AtomicLong repetitions = new AtomicLong();
    private final AtomicInteger served = new AtomicInteger();
    private final LoadWorkerGroup workers;
    private int started;

    TemporaryClientGroup(LoadWorkerGroup workers) {
        this.workers = workers;
    }

    int number() {
        return number;
    }

    void start(String name, Function<LoadWorkerGroup, LoadWorkerGroup.WorkerTask> work) {
        started++;
        workers.start(name, work.apply(workers));
    }

    /** Records that all connections of one client have received a response. */
    void served() {
        served.incrementAndGet();
    }

    /** Returns whether every connection of every client has received a response. */
    public boolean areServed() {
        return served.get() >= started;
    }

    void repeated() {
        repetitions.incrementAndGet();
    }

    /** Returns the number of requests that were retried because no response had arrived. */
    public long repetitions() {
        return repetitions.get();
    }

    /** Stops the clients after their current operations, and fails if any of them hangs. */
    @Override
    public void close() {
        try {
            workers.stop();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
