/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the outcomes of half messages (transactional messages that are delivered only after a commit) in the
 * fault-injection test. The history alone cannot show that half messages work at all,
 * because a rejected send violates no guarantee.
 */
public final class HalfMessageCounts {
    /** With this many attempts, some messages are committed and some are queried, regardless of the random choices. */
    private static final int TELLING_ATTEMPTS = 60;

    final AtomicLong attempts = new AtomicLong();
    final AtomicLong committed = new AtomicLong();
    final AtomicLong rolledBack = new AtomicLong();
    final AtomicLong questions = new AtomicLong();

    /** Returns false if many half messages were sent but there were no commits, no rollbacks or no status queries. */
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
