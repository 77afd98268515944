/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.torture.history.ClientHistory;
import java.util.function.LongSupplier;

/**
 * The recorders to which the clients of the fault-injection test report their operations,
 * observations and failures.
 */
record LoadRecorders(
        ClientHistory history, OutageTracker silences, RecentClientFailures failures, LongSupplier nanoTime) {
    /** Returns the current time on the clock of {@link OutageTracker}. */
    long now() {
        return nanoTime.getAsLong();
    }

    /** Records a client's error or interruption, and restores the thread's interrupt status if it was interrupted. */
    void failed(String client, Exception failure) {
        if (failure instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        failures.add(client, failure);
    }
}
