/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.commit;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.ActiveMQDuplicateIdException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.Transaction.State;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.utils.ByteUtil;

/** The duplicate ids whose transaction is being stored: one transaction each. */
final class PendingIds {
    private final Map<Key, Claim> claims = new ConcurrentHashMap<>();

    private record Key(SimpleString address, ByteBuffer id) {
        byte[] bytes() {
            var bytes = new byte[id.remaining()];
            id.duplicate().get(bytes);
            return bytes;
        }
    }

    Optional<Claim> find(SimpleString address, byte[] id) {
        return Optional.ofNullable(claims.get(new Key(address, ByteBuffer.wrap(id))));
    }

    /**
     * Keeps the id for this transaction until its end is durable.
     *
     * @throws ActiveMQException if another one has it, of which nobody knows yet what becomes of it
     */
    Claim claim(SimpleString address, byte[] id, Transaction tx) throws ActiveMQException {
        var mine = new Claim(new Key(address, ByteBuffer.wrap(id)), tx);
        var holder = claims.compute(
                mine.key, (key, known) -> known == null || known.tx.getState() == State.ROLLEDBACK ? mine : known);
        if (holder == mine) {
            return mine;
        }
        if (holder.tx == tx) {
            throw new ActiveMQDuplicateIdException("the transaction contains two messages to " + address
                    + " with duplicate id " + ByteUtil.toSimpleString(id));
        }
        throw uncertain(address, id);
    }

    /** As {@link #claim}, for a transaction that was prepared before the engine started. */
    void restore(SimpleString address, byte[] id, Transaction tx) {
        var claim = new Claim(new Key(address, ByteBuffer.wrap(id)), tx);
        claims.put(claim.key, claim);
        claim.follow();
    }

    /** Says neither that the message is stored nor that it is not. */
    static ActiveMQException uncertain(SimpleString address, byte[] id) {
        return new ActiveMQException(
                "another message to " + address + " with duplicate id " + ByteUtil.toSimpleString(id)
                        + " is being stored and its outcome is not known yet; send this message again",
                ActiveMQExceptionType.TRANSACTION_ROLLED_BACK);
    }

    /** One id of one transaction. */
    final class Claim extends TransactionOperationAbstract {
        private final Key key;
        private final Transaction tx;
        private final CompletableFuture<Void> durable = new CompletableFuture<>();

        /** Artemis tells of what is in the journals, where it adds the id to its window, and of what is on pages too. */
        private final AtomicInteger untold = new AtomicInteger(2);

        private Claim(Key key, Transaction tx) {
            this.key = key;
            this.tx = tx;
        }

        /** To be called when Artemis has taken the id: hears of the end after it. */
        void follow() {
            tx.afterStore(this);
            tx.addOperation(this);
        }

        /** Done when the message is durable; fails when it is not stored. */
        CompletableFuture<Void> durable() {
            return durable;
        }

        /** Whether nothing but the end of the store can keep the message from being stored. */
        boolean isCommitted() {
            return tx.getState() == State.COMMITTED;
        }

        /** Whether it is for a transaction manager to say what becomes of the message. */
        boolean isPrepared() {
            return tx.getState() == State.PREPARED;
        }

        /** The id belongs to an earlier message. */
        void withdraw() {
            claims.remove(key, this);
        }

        /** Undoes what an exception left half done. */
        void rollBackIfOpen() throws Exception {
            if (tx.getState() == State.ACTIVE || tx.getState() == State.ROLLBACK_ONLY) {
                tx.rollback();
            }
        }

        @Override
        public void afterCommit(Transaction committed) {
            if (untold.decrementAndGet() == 0) {
                claims.remove(key, this);
                durable.complete(null);
            }
        }

        @Override
        public void afterRollback(Transaction rolledBack) {
            claims.remove(key, this);
            durable.completeExceptionally(uncertain(key.address, key.bytes()));
        }
    }
}
