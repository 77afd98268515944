/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.utils.RunnableEx;

/**
 * Provides access to the lock under which Artemis reads a queue's pages. The lock must be taken before the queue's
 * monitor.
 */
public final class DepageLock {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    private DepageLock() {}

    /** Runs an operation while the queue reads no pages. The caller must not hold the monitor. */
    static void runWithLock(QueueImpl queue, Runnable operation) {
        lockOf(queue).lock();
        try {
            operation.run();
        } finally {
            unlock(queue);
        }
    }

    /** Works like {@link #runWithLock} for a thread that must not wait, and returns whether the operation has run. */
    public static boolean runIfFree(QueueImpl queue, RunnableEx operation) throws Exception {
        if (!lockOf(queue).tryLock()) {
            return false;
        }
        try {
            operation.run();
            return true;
        } finally {
            unlock(queue);
        }
    }

    /** Runs an operation on the queue's executor once the lock is free. That executor may also write pages, so it must not wait. */
    static void runWhenFree(QueueImpl queue, ScheduledExecutorService timer, Runnable operation) {
        queue.getExecutor().execute(() -> {
            if (!lockOf(queue).tryLock()) {
                BackgroundTasks.after(timer, RETRY_PAUSE, () -> runWhenFree(queue, timer, operation));
                return;
            }
            try {
                operation.run();
            } finally {
                unlock(queue);
            }
        });
    }

    private static void unlock(QueueImpl queue) {
        lockOf(queue).unlock();
        queue.forceDelivery(); // Artemis does not retry a page read that found the lock taken.
    }

    private static ReentrantLock lockOf(QueueImpl queue) {
        return (ReentrantLock) ArtemisFields.QUEUE_DEPAGE_LOCK.get(queue);
    }
}
