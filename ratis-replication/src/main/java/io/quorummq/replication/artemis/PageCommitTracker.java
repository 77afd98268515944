/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the position up to which the pages of one address are committed in the Raft log. One thread begins batches in
 * the order in which they are written, and they are committed in the same order. Any thread may query the position. A
 * batch that is uncommitted when leadership ends is never reported as committed.
 */
final class PageCommitTracker {
    private static final Logger LOG = LoggerFactory.getLogger(PageCommitTracker.class);

    private final Executor executor;
    /** The start positions of the uncommitted batches, oldest first. */
    private final ArrayDeque<Position> uncommitted = new ArrayDeque<>();
    /** The first uncommitted position, or null if everything is committed. */
    private volatile @Nullable Position pending;

    private final PriorityQueue<WaitingTask> waiting = new PriorityQueue<>();
    private boolean releasing;
    /** The position that was released last, kept for as long as its task may be running. */
    private @Nullable Position released;

    /** The position of a message: its page and its index on that page. */
    record Position(long page, int message) implements Comparable<Position> {
        @Override
        public int compareTo(Position other) {
            var byPage = Long.compare(page, other.page);
            return byPage != 0 ? byPage : Integer.compare(message, other.message);
        }
    }

    private record WaitingTask(Position position, Runnable task) implements Comparable<WaitingTask> {
        @Override
        public int compareTo(WaitingTask other) {
            return position.compareTo(other.position);
        }
    }

    /**
     * Creates a tracker.
     *
     * @param executor runs the waiting tasks one at a time; must be the executor that reads the pages, so that
     *     message order is preserved
     */
    PageCommitTracker(Executor executor) {
        this.executor = executor;
    }

    /** Records that a batch begins at this position, after all earlier batches. */
    synchronized void begin(Position first) {
        uncommitted.addLast(first);
        if (pending == null) {
            pending = first;
        }
    }

    /** Records that the oldest batch is committed. Does not block. */
    void markOldestCommitted() {
        synchronized (this) {
            uncommitted.removeFirst();
            pending = uncommitted.peekFirst();
            var next = waiting.peek();
            if (releasing || next == null || !isCommitted(next.position())) {
                return;
            }
            releasing = true;
        }
        try {
            executor.execute(this::release);
        } catch (RejectedExecutionException e) {
            LOG.debug("The broker has stopped; committed paged messages will not be made visible", e);
        }
    }

    boolean isCommitted(Position position) {
        var first = pending;
        return first == null || position.compareTo(first) < 0;
    }

    /**
     * Schedules the task to run once the position is committed, after the waiting tasks of earlier positions.
     *
     * @return false if there is nothing to wait for, in which case the task is not run
     */
    synchronized boolean runWhenCommitted(Position position, Runnable task) {
        if (isCommitted(position) && !hasEarlierTask(position)) {
            return false;
        }
        waiting.add(new WaitingTask(position, task));
        return true;
    }

    private boolean hasEarlierTask(Position position) {
        var next = waiting.peek();
        return (next != null && next.position().compareTo(position) < 0)
                || (released != null && released.compareTo(position) < 0);
    }

    private void release() {
        for (Runnable task; (task = nextReleased()) != null; ) {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error(
                        "Failed to make a committed paged message visible; it will not be delivered until the"
                                + " next start",
                        e);
            }
        }
    }

    private synchronized @Nullable Runnable nextReleased() {
        var next = waiting.peek();
        if (next == null || !isCommitted(next.position())) {
            releasing = false;
            released = null;
            return null;
        }
        waiting.remove();
        released = next.position();
        return next.task();
    }
}
