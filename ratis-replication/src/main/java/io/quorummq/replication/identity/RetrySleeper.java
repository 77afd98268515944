/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Pauses a thread between two attempts, for example while a starting node waits for the other nodes. Tests replace it
 * so that no real time passes.
 */
@FunctionalInterface
public interface RetrySleeper {
    void sleep(Duration time) throws InterruptedException;

    /** Returns an implementation that waits in real time. The wait ends early if the thread is interrupted. */
    static RetrySleeper real() {
        return time -> {
            new CountDownLatch(1).await(time.toMillis(), TimeUnit.MILLISECONDS);
        };
    }
}
