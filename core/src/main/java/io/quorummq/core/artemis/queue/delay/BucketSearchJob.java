/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A job that scans the delay buckets (internal queues of delayed messages) for matching messages, in no particular time
 * order, and applies an action to them.
 */
final class BucketSearchJob implements DelayJob {
    private static final int BATCH_MESSAGES = 256;

    private final Deque<BucketQueue> rest;
    private final DeliveryPlanner planner;
    private final Predicate<BucketEntry> wanted;
    private final Action action;
    private final long most;
    private final CompletableFuture<Long> found = new CompletableFuture<>();
    private final List<BucketEntry> batch = new ArrayList<>();
    private @Nullable BucketReader reader;
    private long count;

    /** The action applied to the matching messages. */
    @FunctionalInterface
    interface Action {
        void take(List<BucketEntry> messages);
    }

    /**
     * Creates a search.
     *
     * @param most the number of matches after which the search ends
     */
    BucketSearchJob(
            Collection<BucketQueue> buckets,
            DeliveryPlanner planner,
            Predicate<BucketEntry> wanted,
            Action action,
            long most) {
        this.rest = new ArrayDeque<>(buckets);
        this.planner = planner;
        this.wanted = wanted;
        this.action = action;
        this.most = most;
    }

    /** Returns a future that completes with the number of matches when the search has finished. */
    CompletableFuture<Long> found() {
        return found;
    }

    @Override
    public boolean step(long deadlineNanos) {
        do {
            if (reader == null) {
                if (rest.isEmpty()) {
                    return finish();
                }
                reader = new BucketReader(rest.remove(), planner);
            }
            for (var waiting : reader.next()) {
                if (wanted.test(waiting)) {
                    batch.add(waiting);
                    count++;
                    if (count == most) {
                        return finish();
                    }
                }
            }
            if (batch.size() >= BATCH_MESSAGES) {
                take();
            }
            if (reader.isAtEnd()) {
                closeReader();
            }
        } while (System.nanoTime() < deadlineNanos);
        take();
        return false;
    }

    private boolean finish() {
        take();
        found.complete(count);
        return true;
    }

    private void take() {
        if (!batch.isEmpty()) {
            action.take(List.copyOf(batch));
            batch.clear();
        }
    }

    @Override
    public void close() {
        closeReader();
        found.completeExceptionally(new IllegalStateException(
                "the search of delayed messages was canceled because the broker is shutting down"));
    }

    private void closeReader() {
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }
}
