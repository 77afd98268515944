/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import io.quorummq.core.artemis.extension.TransactionProperty;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the paged messages of one address that must not be read yet, because earlier messages of the same producer may
 * not have reached their queues.
 *
 * <p>Artemis adds an unpaged message to its queues, and commits a page transaction, in a callback of the producer's
 * operation context. These callbacks run in order, but pages are read on another thread that does not wait for them. A
 * paged message is therefore released by a callback in the same sequence. It never waits for a client, only for writes
 * that are already in progress.
 */
public final class HeldPagedMessages {
    private static final int ADDRESSES_PROPERTY = TransactionProperty.PAGED_ADDRESSES.index();

    private final PagingStore store;

    /** The held messages by id. The value tells whether a queue has stopped reading at the message. */
    private final Map<Long, Boolean> held = new ConcurrentHashMap<>();

    /** A paging store that reports its sends. */
    public interface Source {
        HeldPagedMessages pagedSends();
    }

    public HeldPagedMessages(PagingStore store) {
        this.store = store;
    }

    /**
     * Holds a message if necessary. Must be called on the producer's thread, before the message is written to its page.
     */
    public void add(long messageId, @Nullable Transaction tx, OperationContext producer) {
        if (tx == null || !tx.isAllowPageTransaction()) {
            producer.executeOnCompletion(hold(messageId));
        } else if (isFirstOfLaterAddress(tx)) {
            tx.addOperation(hold(messageId));
        }
    }

    /**
     * Returns whether this is the transaction's first paged message on an address other than the one that paged first.
     * A commit reveals the paged messages of all addresses at the position of the very first one. The unpaged messages
     * of the first address precede that position, but those of another address may follow it.
     */
    private boolean isFirstOfLaterAddress(Transaction tx) {
        if (tx.getProperty(ADDRESSES_PROPERTY) instanceof Addresses addresses) {
            return addresses.first() != this && addresses.later().add(this);
        }
        tx.putProperty(ADDRESSES_PROPERTY, new Addresses(this, new HashSet<>()));
        return false;
    }

    private Release hold(long messageId) {
        held.put(messageId, false);
        return new Release(messageId);
    }

    /** Returns whether a queue must stop at this message. If so, the queue is prompted when it can continue. */
    boolean isHeld(long messageId) {
        return !held.isEmpty() && held.replace(messageId, true) != null;
    }

    private void release(long messageId) {
        if (Boolean.TRUE.equals(held.remove(messageId))) {
            store.getCursorProvider().forEachSubscription(subscription -> {
                var queue = subscription.getQueue();
                if (queue != null) {
                    queue.deliverAsync();
                }
            });
        }
    }

    /** The addresses on whose pages a transaction has messages. */
    private record Addresses(HeldPagedMessages first, Set<HeldPagedMessages> later) {}

    /** Releases a message regardless of the outcome, because the messages of other producers wait behind it. */
    private final class Release extends TransactionOperationAbstract implements IOCallback {
        private final long messageId;

        Release(long messageId) {
            this.messageId = messageId;
        }

        @Override
        public void done() {
            release(messageId);
        }

        @Override
        public void onError(int code, String message) {
            release(messageId);
        }

        @Override
        public void afterCommit(Transaction tx) {
            release(messageId);
        }

        @Override
        public void afterRollback(Transaction tx) {
            release(messageId);
        }
    }
}
