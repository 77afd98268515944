/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import org.apache.activemq.artemis.core.paging.cursor.PageIterator;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscriptionCounter;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.paging.cursor.impl.PageSubscriptionCounterImpl;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.impl.nullpm.NullStorageManager;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionPropertyIndexes;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;

/**
 * Makes a commit update the counters of paged messages before it releases or confirms the messages themselves.
 *
 * <p>Artemis updates the counters last, and sets them to zero on another thread as soon as all pages are consumed. An update that comes
 * after that reset would leave the queue's message count wrong until the address stops paging again.
 */
public final class PageCounterOrder {
    /**
     * A dummy counter that is only ever incremented by zero. A transaction has one operation for all counters, so any
     * counter can register it.
     */
    private static final PageSubscriptionCounter PLACEHOLDER =
            new PageSubscriptionCounterImpl(new NullStorageManager(), -1);

    private PageCounterOrder() {}

    /**
     * Registers the counter update as an early operation. Must be called before the transaction pages or acknowledges a
     * message.
     */
    public static void updateCountersFirst(Transaction tx) throws Exception {
        if (tx.getProperty(TransactionPropertyIndexes.PAGE_COUNT_INC) == null) {
            PLACEHOLDER.increment(tx, 0, 0);
        }
    }

    /** Applies this order to all acknowledgements that are made through the returned subscription. */
    public static PageSubscription forAcknowledgements(PageSubscription pages, StorageManager storage) {
        return new ForwardingPageSubscription(pages) {
            @Override
            public PageIterator iterator() {
                return pages.iterator();
            }

            @Override
            public void ack(PagedReference ref) throws Exception {
                var tx = new TransactionImpl(storage);
                if (getQueue() instanceof PagingObserver observer) {
                    observer.storingAcknowledgement(tx);
                }
                ackTx(tx, ref);
                tx.commit();
            }

            @Override
            public void ackTx(Transaction tx, PagedReference ref, boolean fromDelivery) throws Exception {
                updateCountersFirst(tx);
                super.ackTx(tx, ref, fromDelivery);
                if (!fromDelivery && getQueue() instanceof PagingObserver observer) {
                    observer.acknowledgedByMirror(tx);
                }
            }
        };
    }
}
