/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.commit;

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

/** Tracks the duplicate ids whose transactions are being stored. Only one transaction can hold an id at a time. */
final class PendingDuplicateIds {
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
     * Reserves the id for the transaction until its outcome is durable.
     *
     * @throws ActiveMQException if the id is held by another transaction whose outcome is not known yet
     */
    @SuppressWarnings("ReferenceEquality")
    Claim claim(SimpleString address, byte[] id, Transaction tx) throws ActiveMQException {
        var mine = new Claim(new Key(address, ByteBuffer.wrap(id)), tx);
        var holder = claims.compute(mine.key, (key, known) -> known == null || known.isRolledBack() ? mine : known);
        if (holder == mine) {
            return mine;
        }
        if (holder.tx == tx) {
            throw new ActiveMQDuplicateIdException("the transaction contains two messages to " + address
                    + " with duplicate id " + ByteUtil.toSimpleString(id));
        }
        throw outcomeUnknown(address, id);
    }

    /** Reserves an id like {@link #claim}, for a transaction that was prepared before the engine started. */
    void restore(SimpleString address, byte[] id, Transaction tx) {
        var claim = new Claim(new Key(address, ByteBuffer.wrap(id)), tx);
        claims.put(claim.key, claim);
        claim.registerCallbacks();
    }

    /** Returns an error that tells the producer that the outcome of the message is not known yet. */
    static ActiveMQException outcomeUnknown(SimpleString address, byte[] id) {
        return new ActiveMQException(
                "another message to " + address + " with duplicate id " + ByteUtil.toSimpleString(id)
                        + " is being stored and its outcome is not known yet; send this message again",
                ActiveMQExceptionType.TRANSACTION_ROLLED_BACK);
    }

    /** The reservation of one duplicate id by one transaction. */
    final class Claim extends TransactionOperationAbstract {
        private final Key key;
        private final Transaction tx;
        private final CompletableFuture<Void> durable = new CompletableFuture<>();

        /**
         * The number of commit callbacks still expected. Artemis calls back once when the journal writes are durable,
         * which is when it adds the id to its window, and once when the page writes are durable too.
         */
        private final AtomicInteger untold = new AtomicInteger(2);

        private Claim(Key key, Transaction tx) {
            this.key = key;
            this.tx = tx;
        }

        /**
         * Registers for the transaction's callbacks. Call this after Artemis has added the id, so that this claim is
         * notified after Artemis.
         */
        void registerCallbacks() {
            tx.afterStore(this);
            tx.addOperation(this);
        }

        /** Returns a future that completes when the message is durable, and fails if the message is not stored. */
        CompletableFuture<Void> durable() {
            return durable;
        }

        /**
         * Returns whether the transaction has committed, so that only a failure of the store can prevent the message
         * from being stored.
         */
        boolean isCommitted() {
            return tx.getState() == State.COMMITTED;
        }

        /** Returns whether the transaction is prepared, so that its outcome depends on a transaction manager. */
        boolean isPrepared() {
            return tx.getState() == State.PREPARED;
        }

        /** Returns whether the id is free again. The claim is removed only once the rollback is durable. */
        boolean isRolledBack() {
            return tx.getState() == State.ROLLEDBACK;
        }

        /** Releases the claim because the id belongs to an earlier message. */
        void withdraw() {
            claims.remove(key, this);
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
            durable.completeExceptionally(outcomeUnknown(key.address, key.bytes()));
        }
    }
}
