/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import io.quorummq.core.artemis.feature.rewind.RetainedPageJournal.MovedMessage;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.storage.PageKeeper;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.artemis.storage.paging.PageRecordReader;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.cursor.impl.PageSubscriptionImpl;
import org.apache.activemq.artemis.core.paging.cursor.impl.PageSubscriptionImpl.PageCursorInfo;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.utils.collections.LinkedList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retains the page files of one queue for some time after their messages were consumed, so that a rewind can replay
 * them. Artemis discards its per-message delivery state when a page is complete, so this class stores the information
 * that a rewind needs just before that happens.
 */
final class PageRetention implements PageKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(PageRetention.class);
    private static final Duration PAGE_AGE_MIN = Duration.ofMinutes(1);
    private static final int PAGES_OF_WINDOW = 8;

    private final StorageManager storage;
    private final RetainedPageJournal journal;
    private final SeekablePageSubscription reader;
    private final PageSubscriptionImpl cursor;
    private final EnginePagingStore store;
    private final InstantSource clock;
    private final ConcurrentSkipListMap<Long, RetainedPage> pages = new ConcurrentSkipListMap<>();
    private final Map<Long, List<MovedMessage>> left = new ConcurrentHashMap<>();
    private final ReopenedPages reopened = new ReopenedPages();
    private volatile Duration window = Duration.ZERO;
    private long cleared;

    PageRetention(StorageManager storage, SeekablePageSubscription reader, InstantSource clock) {
        this.storage = storage;
        this.journal = new RetainedPageJournal(storage);
        this.reader = reader;
        this.cursor = (PageSubscriptionImpl) reader.cursor();
        this.store = (EnginePagingStore) cursor.getPagingStore();
        this.clock = clock;
    }

    SeekablePageSubscription reader() {
        return reader;
    }

    PageSubscriptionImpl cursor() {
        return cursor;
    }

    EnginePagingStore store() {
        return store;
    }

    ReopenedPages reopened() {
        return reopened;
    }

    boolean isOn() {
        return !window.isZero();
    }

    /** Restores a record from the journal before the queue is served. */
    void loaded(RetainedPage page) {
        pages.put(page.number(), page);
    }

    /** See {@link #loaded(RetainedPage)}. */
    void loaded(MovedMessage message) {
        left.computeIfAbsent(message.page(), page -> new ArrayList<>()).add(message);
    }

    /**
     * Sets the retention time for newly produced messages and for those already retained. A time of zero turns
     * retention off.
     */
    void setRetentionTime(Duration time) throws Exception {
        var wasOn = isOn();
        window = time;
        if (isOn()) {
            store.setKeeper(this);
            cursor.disableAutoCleanup();
            cursor.notEmpty();
        } else if (wasOn) {
            end();
        }
    }

    /** Returns the stored metadata of the page, or null if there is none. */
    @Nullable
    RetainedPage retainedPage(long page) {
        return pages.get(page);
    }

    /** Forces all messages to be paged, because a message that is kept in memory would be gone once it is consumed. */
    void forcePaging() {
        store.startPaging();
    }

    private void end() throws Exception {
        store.setKeeper(null);
        cursor.enableAutoCleanup();
        deleteMetadata(new ArrayList<>(pages.values()));
        store.enableCleanup(); // Enabling cleanup also starts a cleanup run.
    }

    /** Deletes the stored metadata after the queue has been deleted. */
    void deleteMetadata() throws Exception {
        window = Duration.ZERO;
        store.setKeeper(null);
        deleteMetadata(new ArrayList<>(pages.values()));
    }

    @Override
    public boolean retainsPage(long page) {
        if (pages.containsKey(page)) {
            return true;
        }
        var consumed = cursor.locatePageInfo(page);
        return consumed != null && consumed.getCompleteInfo() == null; // The page's metadata has not been stored yet.
    }

    /** Records that the transaction moves the message to a bucket, from which it will reenter the queue later. */
    void recordMove(Transaction tx, PagedMessage message) throws Exception {
        var gone =
                new MovedMessage(journal.nextId(), cursor.getId(), message.getPageNumber(), message.getMessageNumber());
        journal.add(tx.getID(), gone);
        tx.setContainsPersistent();
        loaded(gone);
    }

    /** Returns the approximate number of consumed messages that can be replayed. */
    long count() {
        var count = new long[1];
        cursor.forEachConsumedPage(page -> {
            var kept = pages.get(page.getPageId());
            if (isComplete(page.getPageId())) {
                count[0] += kept == null ? 0 : kept.messages();
            } else {
                page.forEachAck((number, position) -> count[0] += position.getRecordID() >= 0 ? 1 : 0);
            }
        });
        return count[0];
    }

    boolean isComplete(long page) {
        var consumed = cursor.locatePageInfo(page);
        return consumed != null && consumed.getCompleteInfo() != null;
    }

    /**
     * Rolls over the current page if necessary, stores the metadata of consumed pages and expires old pages. Runs on
     * the paging thread with its own storage context.
     *
     * @param clearedBelow messages with lower IDs have been deleted permanently
     */
    void maintain(long clearedBelow) throws Exception {
        reopened.releaseConsumed();
        if (!isOn()) {
            return;
        }
        if (clearedBelow > cleared) {
            cleared = clearedBelow;
            closePage();
        }
        closeOldPage();
        storeConsumedPages();
        expire();
    }

    private void closeOldPage() throws Exception {
        var current = store.getCurrentPage();
        if (current == null || current.getNumberOfMessages() == 0) {
            return;
        }
        var age = window.dividedBy(PAGES_OF_WINDOW);
        var most = age.compareTo(PAGE_AGE_MIN) < 0 ? PAGE_AGE_MIN : age;
        if (produced(current.getMessages().get(0)) < clock.millis() - most.toMillis()) {
            closePage();
        }
    }

    /**
     * Starts a new page, so that the page being written is not among those that are read again. An empty page is not
     * closed, because it would never be deleted.
     */
    void closePage() throws Exception {
        store.writeLock();
        try {
            if (store.getCurrentPage().getNumberOfMessages() > 0) {
                store.forceAnotherPage(false);
            }
        } finally {
            store.writeUnlock();
        }
    }

    private void storeConsumedPages() throws Exception {
        var open = new ArrayList<PageCursorInfo>();
        cursor.forEachConsumedPage(page -> {
            if (page instanceof PageCursorInfo consumed && consumed.getCompleteInfo() == null) {
                open.add(consumed);
            }
        });
        var done = open.stream()
                .filter(page -> page.getPageId() != store.getCurrentWritingPage() && page.isDone())
                .toList();
        if (done.isEmpty()) {
            return;
        }
        var tx = new TransactionImpl(storage);
        for (var page : done) {
            storeMetadata(tx, computeMetadata(page));
        }
        tx.setContainsPersistent();
        tx.commit();
        open.removeAll(done);
        // A page that is completed in the meantime is left for the next run.
        open.forEach(PageCursorInfo::incrementPendingTX);
        try {
            cursor.cleanupEntries(false);
        } finally {
            open.forEach(PageCursorInfo::decrementPendingTX);
        }
    }

    private void storeMetadata(Transaction tx, RetainedPage page) throws Exception {
        deleteMetadata(tx, page.number());
        journal.add(tx.getID(), page);
        pages.put(page.number(), page);
    }

    /**
     * Deletes the metadata of a page that is about to be read again. The metadata is recomputed when the page has been
     * consumed again.
     */
    void deleteMetadata(Transaction tx, long page) throws Exception {
        var before = pages.remove(page);
        if (before != null) {
            journal.delete(tx.getID(), before.recordId());
        }
    }

    /** Returns the numbers of this page's messages that were moved to a bucket. */
    BitSet movedFrom(long page) {
        var numbers = new BitSet();
        left.getOrDefault(page, List.of()).forEach(message -> numbers.set(message.message()));
        return numbers;
    }

    private RetainedPage computeMetadata(PageCursorInfo page) throws Exception {
        var gone = notReplayableOn(page);
        var messagesLeft = 0;
        var hasTransactions = false;
        var bytes = 0L;
        var first = Long.MAX_VALUE;
        var last = 0L;
        var firstId = Long.MAX_VALUE;
        var lastId = 0L;
        try (var messages = messages(page.getPageId()).iterator()) {
            while (messages.hasNext()) {
                var message = messages.next();
                if (!gone.get(message.getMessageNumber())) {
                    messagesLeft++;
                    hasTransactions |= message.getTransactionID() >= 0;
                    bytes += message.getPersistentSize();
                    first = Math.min(first, produced(message));
                    last = Math.max(last, produced(message));
                    firstId = Math.min(firstId, message.getMessage().getMessageID());
                    lastId = Math.max(lastId, message.getMessage().getMessageID());
                }
            }
        }
        return new RetainedPage(
                journal.nextId(),
                cursor.getId(),
                page.getPageId(),
                messagesLeft,
                bytes,
                first,
                last,
                firstId,
                lastId,
                hasTransactions,
                gone);
    }

    /** Returns the numbers of the messages that Artemis skipped or that were moved to a bucket. */
    private BitSet notReplayableOn(PageCursorInfo page) {
        var gone = movedFrom(page.getPageId());
        synchronized (page) {
            page.forEachAck((number, position) -> {
                if (number >= 0 && position.getRecordID() < 0) {
                    gone.set(number);
                }
            });
        }
        return gone;
    }

    /** Returns the numbers of this page's messages that were consumed and can be replayed. */
    BitSet consumedOf(long number) throws Exception {
        var consumed = new BitSet();
        var page = cursor.locatePageInfo(number);
        var kept = pages.get(number);
        if (page == null) {
            return consumed;
        }
        if (page.getCompleteInfo() != null) {
            if (kept != null) {
                consumed.set(0, store.newPageObject(number).readNumberOfMessages());
                consumed.andNot(kept.gone());
            }
            return consumed;
        }
        synchronized (page) {
            page.forEachAck((message, position) -> {
                if (message >= 0 && position.getRecordID() >= 0) {
                    consumed.set(message);
                }
            });
        }
        consumed.andNot(movedFrom(number));
        return consumed;
    }

    /** Reads all messages that were written to the page. */
    LinkedList<PagedMessage> messages(long number) throws Exception {
        return PageRecordReader.readAll(store.newPageObject(number), storage, false);
    }

    static long produced(PagedMessage message) {
        return MessageMapper.producedMillis(message.getMessage());
    }

    private void expire() throws Exception {
        var oldest = clock.millis() - window.toMillis();
        var expired = pages.values().stream()
                .filter(page -> (page.last() < oldest || page.lastId() < cleared) && isComplete(page.number()))
                .toList();
        if (!expired.isEmpty()) {
            deleteMetadata(expired);
            store.enableCleanup(); // Enabling cleanup also starts a cleanup run.
        }
    }

    /** Returns the fully consumed pages that are being retained. */
    List<RetainedPage> completePages() {
        return pages.values().stream().filter(page -> isComplete(page.number())).toList();
    }

    /** Deletes the given pages before their retention time has elapsed. */
    void deleteEarly(List<RetainedPage> some) {
        store.execute(() -> {
            try {
                deleteMetadata(some);
                store.enableCleanup(); // Enabling cleanup also starts a cleanup run.
            } catch (Exception e) {
                LOG.warn(
                        "Failed to delete retained pages of address {}. Their consumed messages remain on disk.",
                        store.getAddress(),
                        e);
            }
        });
    }

    private void deleteMetadata(List<RetainedPage> expired) throws Exception {
        if (expired.isEmpty()) {
            return;
        }
        var tx = new TransactionImpl(storage);
        for (var page : expired) {
            journal.delete(tx.getID(), page.recordId());
            for (var message : left.getOrDefault(page.number(), List.of())) {
                journal.delete(tx.getID(), message.recordId());
            }
        }
        tx.setContainsPersistent();
        tx.commit();
        for (var page : expired) {
            pages.remove(page.number());
            left.remove(page.number());
        }
    }
}
