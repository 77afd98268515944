/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.artemis.storage.paging.PageRecordReader;
import io.quorummq.core.artemis.storage.paging.PageSummary;
import io.quorummq.core.artemis.storage.paging.PagingObserver;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.paging.PageTransactionInfo;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;

/**
 * Counts the paged messages that each queue of one address has yet to consume, as of the engine's start. It reads only
 * the pages that are partly consumed, have no {@link PageSummary}, or hold messages that were not committed.
 */
final class AddressRecount {
    private final EnginePagingStore store;
    private final Map<Long, PageTransactionInfo> transactions;
    private final LongConsumer largeMessages;
    private final Map<Long, QueueCount> queues = new HashMap<>();
    private final long lastPage;
    private final int lastPageMessages;
    private long nextPage;

    /**
     * Records the end of the pages and the acknowledgements. The queues' counters count the changes from here on.
     *
     * @param transactions the known page transactions; those with a message here are marked as not orphaned
     * @param largeMessages receives the IDs of the large messages on the pages
     */
    AddressRecount(EnginePagingStore store, Map<Long, PageTransactionInfo> transactions, LongConsumer largeMessages) {
        this.store = store;
        this.transactions = transactions;
        this.largeMessages = largeMessages;
        store.writeLock();
        try {
            var current = store.getCurrentPage();
            store.getCursorProvider().counterRebuildStarted();
            nextPage = store.getFirstPage();
            lastPage = store.getCurrentWritingPage();
            lastPageMessages = current == null ? 0 : current.getNumberOfMessages();
            store.getCursorProvider().forEachSubscription(queue -> queues.put(queue.getId(), new QueueCount(queue)));
        } finally {
            store.writeUnlock();
        }
    }

    EnginePagingStore store() {
        return store;
    }

    /**
     * Counts one page. After the last page, updates the queues' counters and lets the cleanup of consumed pages begin.
     *
     * @return whether the count is complete
     */
    boolean countNextPage() throws Exception {
        if (nextPage <= lastPage && store.checkPageFileExists(nextPage)) {
            count(nextPage);
        }
        if (++nextPage <= lastPage) {
            return false;
        }
        for (var queue : queues.values()) {
            queue.finish();
        }
        store.getCursorProvider().counterRebuildDone();
        var _ = store.getCursorProvider().scheduleCleanup();
        return true;
    }

    private void count(long page) throws Exception {
        var stored = page < lastPage ? store.summaries().read(page) : Optional.<PageSummary>empty();
        if (stored.isPresent()
                && queues.values().stream().noneMatch(queue -> queue.acknowledged.containsKey(page))
                && stored.get().transactions().stream().allMatch(this::keepIfCommitted)) {
            stored.get().queues().forEach((id, total) -> {
                var queue = queues.get(id);
                if (queue != null && !queue.consumedPages.contains(page)) {
                    queue.total.add(total.messages(), total.bytes());
                }
            });
            return;
        }
        var summary = new PageSummary();
        try (var records = new PageRecordReader(store.file(store.createFileName(page)), 0)) {
            while ((page < lastPage || summary.messages() < lastPageMessages) && records.next()) {
                var message = records.decode(store.getStorageManager());
                count(page, summary.messages(), message);
                summary.add(message);
            }
        }
        if (stored.isEmpty()) {
            store.writeSummarySoon(page, summary, page < lastPage);
        }
    }

    /** Marks a committed transaction as not orphaned. Returns false for one that is prepared or unknown. */
    private boolean keepIfCommitted(long id) {
        var transaction = transactions.get(id);
        if (transaction == null || transaction.getPreparedTransaction() != null) {
            return false;
        }
        transaction.setOrphaned(false);
        return true;
    }

    private void count(long page, int number, PagedMessage message) throws ActiveMQException {
        if (message.getMessage().isLargeMessage()) {
            largeMessages.accept(message.getMessage().getMessageID());
        }
        Transaction prepared = null;
        if (message.getTransactionID() > 0) {
            var transaction = transactions.get(message.getTransactionID());
            if (transaction == null) {
                return; // It was rolled back.
            }
            transaction.setOrphaned(false);
            prepared = transaction.getPreparedTransaction();
        }
        for (var id : message.getQueueIDs()) {
            var queue = queues.get(id);
            if (queue != null && prepared != null) {
                queue.countAfterCommit(prepared, message.getPersistentSize());
            } else if (queue != null && !queue.hasConsumed(page, number)) {
                queue.total.add(1, message.getPersistentSize());
            }
        }
    }

    private static final class QueueCount {
        private final PageSubscription subscription;
        private final PageSummary.Total total = new PageSummary.Total();
        private final Set<Long> consumedPages = new HashSet<>();

        /** The numbers of the acknowledged messages of each partly consumed page. */
        private final Map<Long, BitSet> acknowledged = new HashMap<>();

        QueueCount(PageSubscription subscription) {
            this.subscription = subscription;
            subscription.getCounter().markRebuilding();
            subscription.forEachConsumedPage(page -> {
                if (page.isDone()) {
                    consumedPages.add(page.getPageId());
                } else {
                    page.forEachAck((number, position) -> {
                        if (number >= 0) {
                            acknowledged
                                    .computeIfAbsent(page.getPageId(), first -> new BitSet())
                                    .set(number);
                        }
                    });
                }
            });
        }

        boolean hasConsumed(long page, int number) {
            var numbers = acknowledged.get(page);
            return numbers == null ? consumedPages.contains(page) : numbers.get(number);
        }

        void countAfterCommit(Transaction prepared, long bytes) {
            // Artemis deletes the pages of a queue that it takes for empty.
            subscription.notEmpty();
            prepared.addOperation(new TransactionOperationAbstract() {
                @Override
                public void afterCommit(Transaction committed) {
                    add(1, bytes);
                }
            });
        }

        void finish() {
            if (total.messages() > 0) {
                subscription.notEmpty();
                add(0, total.bytes());
                for (var left = total.messages(); left > 0; left -= Integer.MAX_VALUE) {
                    add((int) Math.min(left, Integer.MAX_VALUE), 0);
                }
            }
            subscription.getCounter().finishRebuild();
        }

        private void add(int messages, long bytes) {
            try {
                subscription.getCounter().increment(null, messages, bytes);
                if (subscription.getQueue() instanceof PagingObserver observer) {
                    observer.foundOnPages(messages);
                }
            } catch (Exception e) {
                throw new IllegalStateException(
                        "failed to update the count of paged messages, which stores nothing", e);
            }
        }
    }
}
