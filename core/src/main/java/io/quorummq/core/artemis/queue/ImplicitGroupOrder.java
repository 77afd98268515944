/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Orders the groups of a queue without {@code orderedGroups} while they are received over HTTP. Each switch moves all
 * messages in memory, so the order ends only for the sake of another consumer, and after a pause without receives.
 * Guarded by the queue's monitor.
 */
final class ImplicitGroupOrder {
    private static final Duration PAUSE = Duration.ofSeconds(3);

    private final GateQueue queue;
    private final ScheduledExecutorService timer;
    private boolean isBeginning;
    private boolean isWatching;
    private boolean isReceiving;
    private boolean hasReceivedSinceCheck;

    ImplicitGroupOrder(GateQueue queue, ScheduledExecutorService timer) {
        this.queue = queue;
        this.timer = timer;
    }

    /** Notes whether the consumer of the receive requests is attached to the queue. */
    void setReceiving(boolean isAttached) {
        isReceiving = isAttached;
        hasReceivedSinceCheck = true;
    }

    /** Takes effect after the current delivery loop, whose list of messages it replaces. Delivery then resumes. */
    void begin() {
        if (isBeginning) {
            return;
        }
        isBeginning = true;
        DepageLock.runWhenFree(queue, timer, () -> {
            synchronized (queue) {
                isBeginning = false;
            }
            queue.orderGroups();
            watch();
        });
    }

    /** Starts to wait for the pause if the queue has another consumer. */
    void watch() {
        synchronized (queue) {
            if (isWatching || !queue.groups().isImplicit() || queue.getConsumerCount() <= (isReceiving ? 1 : 0)) {
                return;
            }
            isWatching = true;
            hasReceivedSinceCheck = false;
        }
        BackgroundTasks.after(timer, PAUSE, () -> DepageLock.runWhenFree(queue, timer, this::endIfIdle));
    }

    private void endIfIdle() {
        synchronized (queue) {
            isWatching = false;
            if (!isReceiving && !hasReceivedSinceCheck && queue.groups().isImplicit()) {
                queue.groups().switchOff();
            }
        }
        watch();
    }
}
