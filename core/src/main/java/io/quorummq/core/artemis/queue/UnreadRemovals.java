/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.storage.EnginePagingStore;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;

/**
 * The messages that are acknowledged directly on their pages. The queue's page reader may already hold one, because it defers
 * messages that it encounters before their commit, and later returns them without checking the page again.
 */
public final class UnreadRemovals {
    private final Queue queue;

    /** The IDs whose acknowledgement is not committed yet. Null until first used. */
    private volatile @Nullable Set<Long> pending;

    UnreadRemovals(Queue queue) {
        this.queue = queue;
    }

    /** Records that the transaction has acknowledged these messages. Must be called on the thread that reads the pages. */
    public void add(Transaction tx, List<Long> ids) {
        Set<Long> taken = Objects.requireNonNullElseGet(pending, ConcurrentHashMap::newKeySet);
        taken.addAll(ids);
        pending = taken;
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterCommit(Transaction committed) {
                ids.forEach(taken::remove);
            }
        });
    }

    /** Returns whether a paged message that is being read is gone, in this way or with its page. */
    public boolean isDeleted(MessageReference ref) {
        if (!(ref instanceof PagedReference paged && queue.getPagingStore() instanceof EnginePagingStore pages)) {
            return false;
        }
        var taken = pending;
        return pages.isDeleted(paged)
                || (taken != null
                        && (taken.contains(ref.getMessageID())
                                || queue.getPageSubscription().isAcked(paged.getPagedMessage())));
    }
}
