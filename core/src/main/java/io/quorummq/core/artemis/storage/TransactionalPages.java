/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.artemis.storage.paging.PageRecordReader;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.apache.activemq.artemis.core.paging.cursor.impl.PageSubscriptionImpl.PageCursorInfo;

/**
 * Finds the messages of committed transactions in the pages of one address and erases their transaction IDs. A page is
 * read again only while it has messages whose transaction IDs could not be erased. Must be used on the executor of the
 * address's store.
 */
final class TransactionalPages {
    private final EnginePagingStore store;
    private final NavigableSet<Long> unfinished = new TreeSet<>();
    private long firstUnread;

    TransactionalPages(EnginePagingStore store) {
        this.store = store;
    }

    /** Returns, in order, every existing page that may hold a transaction that the engine still tracks. */
    List<Long> candidates() {
        var current = store.getCurrentWritingPage();
        for (var page = Math.max(firstUnread, store.getFirstPage()); page <= current; page++) {
            unfinished.add(page);
        }
        firstUnread = current;
        return List.copyOf(unfinished);
    }

    /**
     * Erases the IDs of the given transactions from one page. A transaction with a message in delivery is removed from
     * the set instead, because acknowledging that message will update the transaction's record, which must still exist
     * at that point.
     */
    void erase(long page, Set<Long> committed) throws Exception {
        if (store.isDeleted(page) || !store.checkPageFileExists(page)) {
            unfinished.remove(page);
            return;
        }
        var transactions = transactionsOf(page);
        store.getCursorProvider().forEachSubscription(queue -> {
            if (queue.locatePageInfo(page) instanceof PageCursorInfo read) {
                transactions.forEach((number, transaction) -> {
                    if (read.isRemoved(number) && !read.isAck(number)) {
                        committed.remove(transaction);
                    }
                });
            }
        });
        var erased = new BitSet();
        transactions.forEach((number, transaction) -> erased.set(number, committed.contains(transaction)));
        store.eraseTransactionIds(page, erased);
        if (erased.cardinality() == transactions.size()) {
            unfinished.remove(page);
        }
    }

    /**
     * Returns the IDs of the transactions that the engine still tracks, keyed by the numbers of their messages on this
     * page.
     */
    private Map<Integer, Long> transactionsOf(long page) throws Exception {
        var transactions = new HashMap<Integer, Long>();
        try (var records = new PageRecordReader(store.newPageObject(page).getFile(), 0)) {
            for (var number = 0; records.next(); number++) {
                var id = records.transactionId();
                if (id >= 0 && store.getPagingManager().getTransaction(id) != null) {
                    transactions.put(number, id);
                }
            }
        }
        return transactions;
    }
}
