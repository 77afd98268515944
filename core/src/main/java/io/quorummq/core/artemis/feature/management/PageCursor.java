/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.storage.paging.LazyMessageList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.paging.cursor.impl.PageSubscriptionImpl.PageCursorInfo;
import org.apache.activemq.artemis.core.paging.impl.Page;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Reads the unacknowledged messages of a queue from its pages, whether or not the queue has read them. Artemis' own browser
 * cannot skip a page, and modifies the state of the page transactions that it encounters. It ends with the pages that existed
 * at its start, and must be used on the {@linkplain #executor executor} that reads them.
 */
final class PageCursor {
    /** Deliveries wait for the same executor. */
    private static final int PORTION_MESSAGES = 1000;

    private static final int PORTION_SKIPPED_PAGES = 50;
    private static final long PORTION_BYTES = 1 << 20;

    private final Queue queue;
    private final @Nullable EnginePagingStore store;
    private final Set<Long> ids;
    private final LongPredicate mayHold;
    private final long lastPage;
    private long page;
    private int number;
    private @Nullable Iterator<PagedMessage> messages;

    /**
     * Creates a cursor at the first message.
     *
     * @param ids if there are any, pages without them are skipped
     * @param mayHold returns false for other pages to skip
     */
    PageCursor(Queue queue, Set<Long> ids, LongPredicate mayHold) {
        this.queue = queue;
        this.store = queue.getPageSubscription() != null && queue.getPagingStore() instanceof EnginePagingStore pages
                ? pages
                : null;
        this.ids = ids;
        this.mayHold = mayHold;
        this.lastPage = store == null || !store.isStorePaging() ? -1 : store.getCurrentWritingPage();
    }

    PageCursor at(long firstPage, int firstNumber) {
        page = firstPage;
        number = firstNumber;
        messages = null;
        return this;
    }

    Executor executor() {
        return store == null ? queue.getExecutor() : store.getExecutor();
    }

    boolean isAtEnd() {
        return page > lastPage;
    }

    long page() {
        return page;
    }

    int number() {
        return number;
    }

    /** Returns the next messages, which are of one page. There may be none, although others follow. */
    List<PagedReference> next() {
        if (store != null && page < store.getFirstPage()) {
            at(store.getFirstPage(), 0);
        }
        var refs = new ArrayList<PagedReference>();
        for (var skipped = 0; store != null && !isAtEnd() && !isWanted(store); skipped++) {
            at(page + 1, 0);
            if (skipped == PORTION_SKIPPED_PAGES) {
                return refs;
            }
        }
        var read = store == null || isAtEnd() ? null : store.usePage(page, true, false);
        if (store == null || read == null) {
            at(page + 1, 0);
            return refs;
        }
        try {
            if (messages == null) {
                messages = messagesOf(read).iterator(number);
            }
            var portion = messages;
            var consumed = queue.getPageSubscription().locatePageInfo(page);
            var end = number + PORTION_MESSAGES;
            for (var bytes = 0L; number < end && bytes < PORTION_BYTES && portion.hasNext(); number++) {
                var message = portion.next();
                bytes += message.getStoredSize();
                if ((consumed == null || !consumed.isAck(number))
                        && isOfQueue(message)
                        && isCommitted(store, message)) {
                    refs.add(store.getCursorProvider().newReference(message, queue.getPageSubscription()));
                }
            }
            if (!portion.hasNext()) {
                at(page + 1, 0);
            }
        } finally {
            read.usageDown();
        }
        refs.removeIf(ref -> store.isDeleted(ref)
                || !store.isCommitted(ref)
                || MessageProbe.faultOf(ref.getMessage()).isPresent());
        return refs;
    }

    private static LazyMessageList messagesOf(Page read) {
        try {
            return (LazyMessageList) read.getMessages();
        } catch (Exception e) {
            throw new IllegalStateException("failed to read page " + read.getPageId(), e);
        }
    }

    private boolean isWanted(EnginePagingStore pages) {
        var isComplete = queue.getPageSubscription().locatePageInfo(page) instanceof PageCursorInfo consumed
                && (consumed.getCompleteInfo() != null || consumed.isPendingDelete());
        return !isComplete && mayHold.test(page) && (ids.isEmpty() || number > 0 || pages.mayHaveAny(page, ids));
    }

    private boolean isOfQueue(PagedMessage message) {
        for (var id : message.getQueueIDs()) {
            if (id == queue.getID()) {
                return true;
            }
        }
        return false;
    }

    /** This must be checked when the page is read, because the transaction may be cleaned up later. */
    private static boolean isCommitted(EnginePagingStore store, PagedMessage message) {
        var tx = store.getPagingManager().getTransaction(message.getTransactionID());
        return message.getTransactionID() < 0 || (tx != null && tx.isCommit());
    }

    /** Returns whether neither the queue nor anyone else has taken a message of this cursor from its page. */
    boolean isUnread(MessageReference ref) {
        if (store == null || !(ref instanceof PagedReference paged) || store.isDeleted(paged)) {
            return false;
        }
        var message = paged.getPagedMessage();
        return !(queue.getPageSubscription().locatePageInfo(message.getPageNumber()) instanceof PageCursorInfo consumed
                && (consumed.isPendingDelete() || consumed.isRemoved(message.getMessageNumber())));
    }
}
