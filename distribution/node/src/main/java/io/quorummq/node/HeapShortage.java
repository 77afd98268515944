/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.core.memory.HeapTooSmallException;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.replication.artemis.RecoveryCheck;
import io.quorummq.replication.leadership.LeaderFiles;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What this node does when it is elected but its heap is too small for the stored queues. It logs that once, reports it in the
 * cluster's status, and stays a voting replica, so that a node with a larger heap can be the leader.
 */
final class HeapShortage {
    private static final Logger LOG = LoggerFactory.getLogger(HeapShortage.class);

    /** If no node has enough heap, they would otherwise pass the leadership around as fast as they can. */
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(15);

    private static final Duration POLL_PERIOD = Duration.ofMillis(100);

    private final MemoryBudget budget;
    private volatile @Nullable String reason;

    HeapShortage(MemoryBudget budget) {
        this.budget = budget;
    }

    /**
     * To be called by a new leader before it starts its engine.
     *
     * @throws HeapTooSmallException at once the first time, later only after a pause or the end of the leadership
     */
    void check(LeaderFiles files) throws Exception {
        try {
            new RecoveryCheck(files, budget).requireEnoughHeap();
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
        for (var left = RETRY_PAUSE.dividedBy(POLL_PERIOD); left > 0 && !files.isFenced(); left--) {
            LockSupport.parkNanos(POLL_PERIOD.toNanos());
        }
    }

    /** Why this node could not serve when it was last elected. */
    Optional<String> trouble() {
        return Optional.ofNullable(reason).map(text -> "cannot be the leader: " + text);
    }
}
