/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.delay.TimingWheel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Completes the moves to finer buckets that an outage has interrupted, before anything is delivered. The moved part would otherwise overtake the rest.
 */
final class InterruptedCascades {
    private final Deque<TimingWheel.Ring> rings = new ArrayDeque<>(TimingWheel.COARSE_RINGS);
    private final BucketRegistry buckets;
    private StoredBucketOrder order;
    private final Function<BucketQueue, CascadeJob> jobs;
    private @Nullable CascadeJob running;

    InterruptedCascades(BucketRegistry buckets, StoredBucketOrder order, Function<BucketQueue, CascadeJob> jobs) {
        this.buckets = buckets;
        this.order = order;
        this.jobs = jobs;
    }

    /** Works until about the deadline, and returns whether all moves are complete. */
    boolean step(long deadlineNanos) {
        while (running == null && !rings.isEmpty()) {
            running = order.interrupted(buckets.all(), rings.remove()).map(jobs).orElse(null);
        }
        if (running == null) {
            return true;
        }
        order = order.late();
        if (running.step(deadlineNanos)) {
            abandon();
        }
        return false;
    }

    /** Returns all buckets in the order in which they must be counted. */
    List<BucketQueue> toCount() {
        return order.sort(buckets.all());
    }

    /** See {@link StoredBucketOrder#overdue}. */
    Map<TimingWheel.Bucket, Long> overdue() {
        return order.overdue(buckets.all());
    }

    /** Ends the current move. The count of its bucket takes care of what is left. */
    void abandon() {
        if (running != null) {
            running.close();
            running = null;
        }
    }
}
