/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import java.util.Collection;

/**
 * A long-running task of the delay scheduler, executed in steps so that messages that become due in the meantime are
 * not late. Other work can delete or move messages between steps, so a step must either handle the messages that it
 * finds before it returns, or drop them when they are withdrawn.
 */
interface DelayJob extends AutoCloseable {
    /**
     * Runs until approximately the given {@link System#nanoTime} deadline.
     *
     * @return whether the job is finished
     */
    boolean step(long deadlineNanos);

    /** Drops these messages, if the job holds them, because other work is handling them. */
    default void withdraw(Collection<BucketEntry> messages) {}

    @Override
    void close();
}
