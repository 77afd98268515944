/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.balance;

import io.quorummq.core.artemis.storage.paging.PagingObserver;
import io.quorummq.core.queue.MessageEnd;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** A queue that accounts for its messages. */
public interface BalancedQueue extends Queue, PagingObserver {
    MessageLedger ledger();

    /** Returns the number of messages in every state, from the structures that hold them and not from the ledger. */
    long heldCount();

    @Override
    default void foundOnPages(long messages) {
        ledger().found(messages);
    }

    @Override
    default void paged(long messageId, @Nullable Transaction tx) {
        ledger().arrived(messageId, tx);
    }

    @Override
    default void storingAcknowledgement(Transaction tx) {
        ledger().leavingPage(tx);
    }

    @Override
    default void acknowledgedByMirror(Transaction tx) {
        ledger().left(MessageEnd.REMOVED_AT_SOURCE, 1, tx);
    }
}
