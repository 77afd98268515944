/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.quorummq.core.memory.HeapTooSmallException;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.artemis.RecoveryHeapCheck;
import io.quorummq.replication.leadership.LeaderFiles;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the case in which this node is elected but its heap is too small for the stored queues. The node logs the
 * problem once, reports it in the cluster status, and stays a voting replica, so that a node with a larger heap can
 * become the leader.
 */
public final class LeaderHeapCheck {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderHeapCheck.class);

    /**
     * Without this pause, leadership would rotate among the nodes as fast as possible if none of them has enough heap.
     */
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(15);

    private static final Duration POLL_PERIOD = Duration.ofMillis(100);

    private final MemoryBudget budget;
    private volatile @Nullable String reason;

    public LeaderHeapCheck(MemoryBudget budget) {
        this.budget = budget;
    }

    /**
     * Checks that the heap is large enough. A new leader must call this before it starts its engine.
     *
     * @throws HeapTooSmallException immediately on the first failure; on later failures, only after a pause or when
     *     leadership ends
     */
    public void check(LeaderFiles files) throws Exception {
        try {
            new RecoveryHeapCheck(files, budget).requireEnoughHeap();
            reason = null;
        } catch (HeapTooSmallException e) {
            var isRepeated = reason != null;
            reason = e.getMessage();
            if (isRepeated) {
                pause(files);
            } else {
                LOG.error("This node cannot be the leader: {}", e.getMessage());
            }
            throw e;
        }
    }

    private static void pause(LeaderFiles files) {
        try {
            Poller.SYSTEM.until(RETRY_PAUSE, POLL_PERIOD, files::isFenced);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the reason why this node could not serve when it was last elected. */
    public Optional<String> problem() {
        return Optional.ofNullable(reason).map(text -> "cannot be the leader: " + text);
    }
}
