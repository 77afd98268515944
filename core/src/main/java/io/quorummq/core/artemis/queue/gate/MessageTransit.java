/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.gate;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;

/**
 * Tracks the moves of a queue's messages between its list, its table of hidden messages and the delay buckets. Each of
 * these places has its own counter, and a moving message is in none of them. A reader of the counters uses this class
 * to avoid reporting the queue as empty, without taking a lock.
 */
public final class MessageTransit {
    private final AtomicLong started = new AtomicLong();
    private final AtomicLong ended = new AtomicLong();

    /** Starts a move. Must be called before a reader can see that the messages have left their place. */
    public Move start() {
        started.incrementAndGet();
        return new Move();
    }

    /**
     * Starts a move that ends with the transaction.
     *
     * @param afterArrival is called after the commit, and runs its task when the destination counts the message
     */
    public void startIn(Transaction tx, Executor afterArrival) {
        var move = start();
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterCommit(Transaction committed) {
                afterArrival.execute(move::close);
            }

            @Override
            public void afterRollback(Transaction rolledBack) {
                move.close();
            }
        });
    }

    /** Returns the value to pass to {@link #hasMovedSince}. Must be called before the counters are read. */
    public long mark() {
        return ended.get();
    }

    /** Returns whether a move was in progress at any time since the mark was taken. */
    public boolean hasMovedSince(long mark) {
        return started.get() != mark;
    }

    /** A move of one or more messages. */
    public final class Move implements AutoCloseable {
        private final AtomicBoolean isEnded = new AtomicBoolean();

        private Move() {}

        /** Ends the move. Further calls have no effect. */
        @Override
        public void close() {
            if (!isEnded.getAndSet(true)) {
                ended.incrementAndGet();
            }
        }
    }
}
