/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * The control state shared by the consumers of the fault-injection test: whether they are
 * paused, have to reconnect, or are draining the queues at the end of a run.
 */
final class ConsumerControl {
    private final LoadWorkerGroup workers;
    private final PauseGate gate = new PauseGate();
    private final LongSupplier nanoTime;
    private volatile boolean isDraining;
    private final AtomicInteger reconnections = new AtomicInteger();
    private volatile long receivedAt;

    ConsumerControl(LoadWorkerGroup workers, LongSupplier nanoTime) {
        this.workers = workers;
        this.nanoTime = nanoTime;
        this.receivedAt = nanoTime.getAsLong();
    }

    LoadWorkerGroup workers() {
        return workers;
    }

    /** Returns the gate at which consumers wait while they are paused. */
    PauseGate gate() {
        return gate;
    }

    /** Switches to draining, in which nothing new is sent and received messages are deleted immediately. */
    void drain() {
        isDraining = true;
        gate.open();
    }

    boolean isDraining() {
        return isDraining;
    }

    /**
     * Makes every consumer reconnect before its next receive, which releases the messages held by its old connection.
     */
    void reconnect() {
        reconnections.incrementAndGet();
    }

    /** Returns how often the consumers have been told to reconnect. */
    int reconnections() {
        return reconnections.get();
    }

    /** Records that a message was received. */
    void received() {
        receivedAt = nanoTime.getAsLong();
    }

    /** Returns the time since the last message was received. */
    Duration sinceReceived() {
        return Duration.ofNanos(nanoTime.getAsLong() - receivedAt);
    }
}
