/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.WaitingMessages;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.thread.FutureExecutor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.paging.cursor.impl.PageSubscriptionImpl.PageCursorInfo;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the visible messages of a queue: first those in memory, then the unread ones page by page. Artemis' own
 * browser cannot skip a page and modifies the state of the page transactions that it encounters. Must be used only from
 * within {@link #step}.
 */
final class BacklogCursor {
    private static final long SETTLE_MILLIS_MAX = 300;

    private final Queue queue;
    private final @Nullable EnginePagingStore store;
    private final long lastPage;
    private long page;

    BacklogCursor(Queue queue) {
        this.queue = queue;
        this.store =
                queue instanceof GateQueue && queue.getPagingStore() instanceof EnginePagingStore pages ? pages : null;
        this.lastPage = store == null || !store.isStorePaging() ? -1 : store.getCurrentWritingPage();
    }

    /**
     * Runs work on the executor that reads the queue's pages, so that no page is read concurrently. Messages that the
     * queue read earlier are in its list by then.
     */
    <T> CompletableFuture<T> step(Callable<T> work) {
        var settled =
                new CompletableFuture<Boolean>().completeOnTimeout(false, SETTLE_MILLIS_MAX, TimeUnit.MILLISECONDS);
        queue.flushOnIntermediate(() -> settled.complete(true));
        return settled.thenCompose(
                done -> new FutureExecutor(store == null ? queue.getExecutor() : store.getExecutor()).call(work));
    }

    /** Returns the matching messages in memory. The caller must close the iterator. */
    WaitingMessages inMemory(Predicate<MessageReference> matches) {
        return new WaitingMessages(queue, matches);
    }

    /** Passes each message in memory to a reader, which must not look up, create or route. */
    void readMemory(Consumer<MessageReference> reader) {
        try (var none = inMemory(ref -> {
            reader.accept(ref);
            return false;
        })) {
            var _ = none.hasNext();
        }
    }

    /** Removes the given messages from memory and returns them, skipping any that were taken since they were seen. */
    List<MessageReference> take(List<MessageReference> seen) throws Exception {
        if (queue instanceof GateQueue gate) {
            var ids = seen.stream().map(MessageReference::getMessageID).collect(Collectors.toSet());
            return gate.take(ref -> ids.contains(ref.getMessageID()), ids.size(), false);
        }
        var taken = new ArrayList<MessageReference>();
        for (var ref : seen) {
            Optional.ofNullable(queue.removeReferenceWithID(ref.getMessageID())).ifPresent(taken::add);
        }
        return taken;
    }

    /**
     * Advances to the next wanted page that is not fully consumed. Returns false if none of the pages that existed at
     * the start remain.
     */
    boolean nextPage(LongPredicate isWanted) {
        if (store == null) {
            return false;
        }
        page = Math.max(page + 1, store.getFirstPage());
        while (page <= lastPage && (!isWanted.test(page) || isComplete(page))) {
            page++;
        }
        return page <= lastPage;
    }

    long page() {
        return page;
    }

    /** Returns the page that was being written when this cursor was created. */
    long lastPage() {
        return lastPage;
    }

    private boolean isComplete(long number) {
        return queue.getPageSubscription().locatePageInfo(number) instanceof PageCursorInfo consumed
                && (consumed.getCompleteInfo() != null || consumed.isPendingDelete());
    }

    /** Returns the messages of the current page for which {@link #isUnread} is true. */
    List<MessageReference> readPage() throws Exception {
        var unread = new ArrayList<MessageReference>();
        var read = store == null ? null : store.usePage(page, true, false);
        if (store == null || read == null) {
            return unread;
        }
        try (var messages = read.iterator()) {
            while (messages.hasNext()) {
                var message = messages.next();
                if (Arrays.stream(message.getQueueIDs()).anyMatch(id -> id == queue.getID())
                        && isCommitted(store, message)) {
                    unread.add(store.getCursorProvider().newReference(message, queue.getPageSubscription()));
                }
            }
        } finally {
            read.usageDown();
        }
        unread.removeIf(ref -> !isUnread(ref));
        return unread;
    }

    /**
     * Returns whether a paged message is committed. This must be checked when the page is read, because its transaction
     * may be cleaned up later.
     */
    private static boolean isCommitted(EnginePagingStore store, PagedMessage message) {
        var tx = store.getPagingManager().getTransaction(message.getTransactionID());
        return message.getTransactionID() < 0 || (tx != null && tx.isCommit());
    }

    /**
     * Returns whether a message from {@link #readPage} is visible and has not been taken from its page by the queue or
     * anyone else.
     */
    boolean isUnread(MessageReference ref) {
        if (store == null
                || !(queue instanceof GateQueue gate)
                || !(ref instanceof PagedReference paged)
                || store.isDeleted(paged)) {
            return false;
        }
        var message = paged.getPagedMessage();
        if (isComplete(message.getPageNumber())
                || (queue.getPageSubscription().locatePageInfo(message.getPageNumber())
                                instanceof PageCursorInfo consumed
                        && consumed.isRemoved(message.getMessageNumber()))) {
            return false;
        }
        return gate.gate().isVisible(ref)
                && MessageProbe.faultOf(ref.getMessage()).isEmpty();
    }
}
