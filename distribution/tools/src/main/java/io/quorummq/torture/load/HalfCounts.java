/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.util.concurrent.atomic.AtomicLong;

/** What became of the half messages of a load. The history cannot tell whether they work at all: what is refused breaks no promise. */
public final class HalfCounts {
    /** Among so many some are committed and some are asked about, whatever the lot. */
    private static final int TELLING_ATTEMPTS = 60;

    final AtomicLong attempts = new AtomicLong();
    final AtomicLong committed = new AtomicLong();
    final AtomicLong rolledBack = new AtomicLong();
    final AtomicLong questions = new AtomicLong();

    /** False if many were sent, and none was committed, rolled back or asked about. */
    public boolean arePlausible() {
        return attempts.get() < TELLING_ATTEMPTS
                || (committed.get() > 0 && rolledBack.get() > 0 && questions.get() > 0);
    }

    @Override
    public String toString() {
        return "%s half messages sent, %s committed, %s rolled back, %s questions"
                .formatted(attempts, committed, rolledBack, questions);
    }
}
