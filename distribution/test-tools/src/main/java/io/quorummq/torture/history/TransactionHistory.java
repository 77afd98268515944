/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static io.quorummq.torture.history.DisruptionPeriods.NEVER;

/**
 * The record of a transaction in which a client of the fault-injection test sent messages,
 * used to check that all or none of them are delivered.
 */
final class TransactionHistory {
    private final String name;
    private volatile long committing = NEVER;
    private volatile boolean isCommitTold;

    TransactionHistory(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    void committing(long now) {
        if (!isCommitTold) {
            committing = now;
            isCommitTold = true;
        }
    }

    /** Returns whether it is certain that no commit had been requested by the given time. */
    boolean isOpenAt(long time) {
        return isCommitTold && time < committing;
    }
}
