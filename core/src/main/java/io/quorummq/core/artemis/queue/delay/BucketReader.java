/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.queue.delay.DurableCommit.StoreStoppedException;
import io.quorummq.core.artemis.storage.message.DelayTicket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.activemq.artemis.core.paging.cursor.PageIterator;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a delay bucket (an internal queue of delayed messages) from its first page to its end, including messages that
 * are added later, and keeps one page in memory.
 *
 * <p>Not thread-safe. The calling thread waits while the paging store's executor does the reading, because Artemis
 * deletes pages only on the threads that read them.
 */
final class BucketReader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BucketReader.class);

    private static final int PORTION_MESSAGES = 1024;
    private static final long PORTION_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long ANSWER_SECONDS_MAX = 60;

    private final BucketQueue queue;
    private final DeliveryPlanner planner;
    private final PageIterator pages;
    /** The batch that is being read ahead while the previous one is processed. */
    private @Nullable CompletableFuture<MessageBatch> ahead;

    /** The positions of the messages that were acknowledged since the read-ahead began. */
    private final Set<Long> goneMeanwhile = new HashSet<>();

    private boolean atEnd;
    /** The next message, if it is not committed yet. Accessed only by the reading thread. */
    private @Nullable PagedReference uncommitted;

    private record MessageBatch(List<BucketEntry> messages, boolean isLast) {}

    BucketReader(BucketQueue queue, DeliveryPlanner planner) {
        this.queue = queue;
        this.planner = planner;
        this.pages = queue.getPageSubscription().iterator();
    }

    /**
     * Returns the next batch of committed messages, which has about a thousand at most and may be empty. See
     * {@link #isAtEnd}.
     */
    List<BucketEntry> next() {
        try {
            var portion = (ahead == null ? readAhead() : ahead).get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
            var messages = portion.messages().stream()
                    .filter(waiting -> !goneMeanwhile.contains(waiting.position()) && queue.holds(waiting.ref()))
                    .toList();
            // Later reads will no longer return these messages.
            goneMeanwhile.clear();
            atEnd = portion.isLast();
            ahead = atEnd ? null : readAhead();
            return messages;
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(
                    "failed to read delay bucket " + queue.getName()
                            + ", an internal queue of delayed messages, so the delivery or search that needs"
                            + " them is interrupted",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreStoppedException(e);
        }
    }

    /** Records that the message at this position was durably acknowledged. It may already have been read ahead. */
    void markAcknowledged(long position) {
        if (ahead != null) {
            goneMeanwhile.add(position);
        }
    }

    private CompletableFuture<MessageBatch> readAhead() {
        var portion = new CompletableFuture<MessageBatch>();
        onReadingThread(() -> {
            try {
                portion.complete(read());
            } catch (Throwable e) {
                portion.completeExceptionally(e);
            }
        });
        return portion;
    }

    private void onReadingThread(Runnable task) {
        try {
            queue.getPagingStore().execute(task);
        } catch (RejectedExecutionException e) {
            throw new StoreStoppedException(e);
        }
    }

    private MessageBatch read() {
        var isLast = false;
        var portion = new ArrayList<BucketEntry>();
        var deadline = System.nanoTime() + PORTION_NANOS;
        do {
            var ref = nextCommitted();
            isLast = ref == null && (uncommitted != null || !pages.hasNext());
            if (ref != null && !queue.isDeleted(ref)) {
                toEntry(ref).ifPresent(portion::add);
            }
        } while (!isLast && portion.size() < PORTION_MESSAGES && System.nanoTime() < deadline);
        return new MessageBatch(portion, isLast);
    }

    /** Reads a message's ticket. An unreadable message is logged and skipped, so that it never blocks the others. */
    private Optional<BucketEntry> toEntry(PagedReference ref) {
        try {
            var ticket = DelayTicket.of(ref.getMessage()).orElseThrow();
            return Optional.of(new BucketEntry(queue, ref, ticket, planner.wakeTime(ticket, ref.getMessage())));
        } catch (RuntimeException e) {
            LOG.error(
                    "Skipping message {} in delay bucket {} because it has no valid delay information; it"
                            + " stays in the bucket",
                    ref,
                    queue.getName(),
                    e);
            return Optional.empty();
        }
    }

    private @Nullable PagedReference nextCommitted() {
        var ref = uncommitted;
        if (ref == null) {
            if (pages.tryNext() != PageIterator.NextResult.hasElements) {
                return null;
            }
            ref = pages.next();
        }
        // The messages after an uncommitted one are not committed either.
        uncommitted = ref == null || queue.isCommitted(ref) ? null : ref;
        return uncommitted == null ? ref : null;
    }

    /** Returns whether the last call to {@link #next} reached the end of the committed messages. */
    boolean isAtEnd() {
        return atEnd;
    }

    @Override
    public void close() {
        try {
            onReadingThread(pages::close);
        } catch (StoreStoppedException e) {
            LOG.debug("Delay bucket {} is already closed", queue.getName(), e);
        }
    }
}
