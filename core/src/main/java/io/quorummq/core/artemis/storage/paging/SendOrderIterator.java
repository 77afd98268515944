/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.cursor.PageIterator;
import org.apache.activemq.artemis.core.paging.cursor.PagePosition;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.paging.cursor.impl.PagePositionImpl;
import org.apache.activemq.artemis.core.paging.cursor.impl.PageSubscriptionImpl.PageCursorInfo;
import org.jspecify.annotations.Nullable;

/**
 * Reads a queue's pages in the order in which each producer sent its messages.
 *
 * <p>It stops at a message that {@link HeldPagedMessages} holds. It also corrects a race in Artemis' iterator, which skips the messages of
 * open transactions and returns to them after their commit: a message that it is reading during that commit would overtake them.
 *
 * <p>Any thread may ask for more messages while another reads them, as a delivery does when its address has just begun to page.
 */
public final class SendOrderIterator implements PageIterator {
    private static final Comparator<PagedReference> PAGE_ORDER = Comparator.comparing(
            PagedReference::getPagedMessage,
            Comparator.comparingLong(PagedMessage::getPageNumber).thenComparingInt(PagedMessage::getMessageNumber));

    private final PageIterator cursor;
    private final List<PagedReference> skipped;
    private final HeldPagedMessages sends;
    private final PageSubscription pages;
    private volatile @Nullable PagedReference returned;
    private volatile @Nullable Scan scan;

    /** A queue operation that goes through all pages, with an iterator of its own. */
    private record Scan(Thread thread, PageIterator iterator) {}

    @SuppressWarnings("unchecked") // The cast matches the field's declaration in Artemis.
    private SendOrderIterator(PageSubscription pages, PageIterator cursor, HeldPagedMessages sends) {
        this.pages = pages;
        this.cursor = cursor;
        this.skipped = (List<PagedReference>) (Queue<PagedReference>) ArtemisFields.PAGE_ITERATOR_SKIPPED.get(cursor);
        this.sends = sends;
    }

    /**
     * Opens the iterator through which a queue reads ahead. A subscription that wraps Artemis' iterator must call this
     * itself.
     */
    public static PageIterator open(PageSubscription pages) {
        var cursor = pages.iterator();
        return ArtemisFields.PAGE_ITERATOR.isInstance(cursor)
                        && pages.getPagingStore() instanceof HeldPagedMessages.Source store
                ? new SendOrderIterator(pages, cursor, store.pagedSends())
                : cursor;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public NextResult tryNext() {
        synchronized (cursor) {
            while (true) {
                var known = found();
                var result = cursor.tryNext();
                var next = found();
                if (result != NextResult.hasElements || next == null) {
                    return result;
                }
                // Ask again, because Artemis notices only on the second call that a skipped message has been deleted in
                // the meantime.
                if (next != known) {
                    continue;
                }
                if (sends.isHeld(next.getMessageID())) {
                    return NextResult.noElements;
                }
                if (!moveBehindEarlierMessages(next)) {
                    return result;
                }
            }
        }
    }

    private @Nullable PagedReference found() {
        return (PagedReference) ArtemisFields.PAGE_ITERATOR_NEXT.getVolatile(cursor);
    }

    /**
     * Defers this message until the skipped messages that precede it have been read. Returns false if there are none.
     */
    private boolean moveBehindEarlierMessages(PagedReference next) {
        synchronized (skipped) {
            var earlier = 0;
            for (var ref : skipped) {
                if (PAGE_ORDER.compare(ref, next) >= 0) {
                    break;
                }
                earlier++;
            }
            if (earlier > 0) {
                skipped.add(earlier, next);
                ArtemisFields.PAGE_ITERATOR_NEXT.setVolatile(cursor, (PagedReference) null);
            }
            return earlier > 0;
        }
    }

    @Override
    public boolean hasNext() {
        return iteratorOfThisThread().hasNext();
    }

    /**
     * Begins a scan. Artemis would scan with the queue's own iterator and then move it back to the start of a page. That loses the skipped
     * messages of earlier pages, and repeats those of open transactions.
     */
    @Override
    public PagePosition getPosition() {
        scan = new Scan(Thread.currentThread(), pages.iterator());
        return new PagePositionImpl(pages.getPagingStore().getFirstPage(), 0);
    }

    /** Ends the scan, which has not moved the queue's iterator. */
    @Override
    public void setPosition(PagePosition position) {
        var ended = Objects.requireNonNull(scan);
        scan = null;
        ended.iterator().close();
    }

    private PageIterator iteratorOfThisThread() {
        var running = scan;
        return running != null && running.thread().equals(Thread.currentThread()) ? running.iterator() : cursor;
    }

    @Override
    public PagedReference next() {
        var next = iteratorOfThisThread().next();
        returned = next;
        return next;
    }

    @Override
    public void remove() {
        removeLastElement();
    }

    @Override
    public void redeliver(PagedReference reference) {
        cursor.redeliver(reference);
    }

    @Override
    public void repeat() {
        cursor.repeat();
    }

    /** Artemis would remove the message that it has found last, which the queue would then skip until the engine restarts. */
    @Override
    public @Nullable PagedReference removeLastElement() {
        var ref = returned;
        returned = null;
        if (ref != null && pages.locatePageInfo(ref.getPagedMessage().getPageNumber()) instanceof PageCursorInfo page) {
            page.remove(ref.getPagedMessage().getMessageNumber());
        }
        return ref;
    }

    @Override
    public void close() {
        cursor.close();
    }
}
