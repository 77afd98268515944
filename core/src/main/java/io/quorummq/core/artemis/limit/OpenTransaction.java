/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.limit.ResourceLimit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.RefsOperation;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.core.transaction.TransactionPropertyIndexes;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.protocol.amqp.proton.transaction.ProtonTransactionImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the memory that one client transaction holds, from its start until it is committed or rolled back. */
public final class OpenTransaction extends TransactionOperationAbstract {
    private static final Logger LOG = LoggerFactory.getLogger(OpenTransaction.class);

    private final ActiveMQServer server;
    private final TransactionLimiter all;
    private final Transaction tx;

    /** The owning connection, or null for a prepared transaction that was loaded from the journal. */
    private final @Nullable ConnectionUsage owner;

    private final Lock workLock = new ReentrantLock();
    private final Map<ServerConsumer, UncommittedAcks> consumers = new ConcurrentHashMap<>(1);
    private volatile @Nullable LimitExceededException failure;
    private volatile boolean isEnded;

    /** A commit or prepare holds the transaction's lock, and may wait for another shard meanwhile. */
    private volatile boolean isCompleting;

    private boolean isCounted;
    private long bytes;

    OpenTransaction(ActiveMQServer server, TransactionLimiter all, Transaction tx, @Nullable ConnectionUsage owner) {
        this.server = server;
        this.all = all;
        this.tx = tx;
        this.owner = owner;
    }

    /** Counts the transaction, or fails it if there are too many. */
    void count() {
        if (owner != null) {
            try {
                owner.acquire(LimitedResource.TRANSACTION);
                markCounted();
            } catch (LimitExceededException e) {
                owner.countRejection();
                fail(e);
            }
        }
    }

    synchronized void markCounted() {
        isCounted = true;
    }

    /**
     * Begins a send or an acknowledgement. The transaction cannot be rolled back for exceeding a limit until this thread
     * calls {@link #endWork}.
     */
    @SuppressWarnings("LockNotBeforeTry")
    public OpenTransaction beginWork() {
        workLock.lock();
        if (isCompleting) {
            isCompleting = false; // The attempt has failed and left the transaction open.
        }
        return this;
    }

    public void endWork() {
        workLock.unlock();
    }

    /** Runs an acknowledgement between {@link #beginWork} and {@link #endWork}. */
    public <T> T perform(Callable<T> work) throws Exception {
        beginWork();
        try {
            return work.call();
        } finally {
            endWork();
        }
    }

    /** Returns the reason why the transaction was rolled back, if it was. */
    public Optional<LimitExceededException> failure() {
        return Optional.ofNullable(failure);
    }

    /**
     * Adds to the transaction's size and returns the new size. A failed transaction is no longer charged, because it
     * accepts no messages and its consumers are stopped.
     */
    synchronized long add(long more) {
        if (failure == null && !isEnded) {
            bytes += more;
            all.addBytes(more);
        }
        return bytes;
    }

    synchronized long bytes() {
        return bytes;
    }

    void addAcknowledgement(ServerConsumer consumer, MessageReference ref) {
        var known = consumers.get(consumer);
        if (known != null) {
            known.add();
        } else if (consumers.putIfAbsent(consumer, new UncommittedAcks(tx.getID(), ref)) == null && failure != null) {
            executor().execute(this::stopConsumers);
        }
    }

    Map<ServerConsumer, UncommittedAcks> acknowledgements() {
        return consumers;
    }

    Stream<MessageReference> acknowledgedOf(Queue queue) {
        return tx.getProperty(TransactionPropertyIndexes.REFS_OPERATION) instanceof RefsOperation acks
                ? consumers.keySet().stream()
                        .filter(consumer -> queue.equals(consumer.getQueue()))
                        .flatMap(consumer -> acks.getListOnConsumer(consumer.getID()).stream())
                        .filter(ref -> queue.equals(ref.getQueue()))
                : Stream.empty();
    }

    /**
     * Returns whether the transaction can still be failed. This is false once it is prepared, completed or already
     * failed.
     */
    boolean canFail() {
        return owner != null && failure == null && !isEnded && !isCompleting && !tx.isEffective();
    }

    void fail(ResourceLimit limit) {
        if (owner != null && canFail()) {
            fail(owner.reject(limit));
        }
    }

    private void fail(LimitExceededException exceeded) {
        var reason = exceeded.withConsequence("The transaction was rolled back");
        // Mark the transaction first. From then on, messages can be dropped without the commit succeeding.
        tx.markAsRollbackOnly(commitError(reason));
        if (tx.getState() == Transaction.State.ROLLBACK_ONLY) {
            failure = reason;
            releaseBytes();
            rollBackLater();
        }
    }

    /** A send in progress may be waiting for another shard, so an AMQP connection's network thread is used only after it. */
    private void rollBackLater() {
        if (tx instanceof ProtonTransactionImpl) {
            server.getThreadPool().execute(() -> {
                workLock.lock();
                try {
                    executor().execute(this::rollBack);
                } finally {
                    workLock.unlock();
                }
            });
        } else {
            executor().execute(this::rollBack);
        }
    }

    private ActiveMQException commitError(LimitExceededException reason) {
        return tx instanceof ProtonTransactionImpl ? reason : new LimitRollbackException(reason);
    }

    /**
     * Returns the executor for the rollback. AMQP and OpenWire acknowledge outside of {@link #perform}, so their
     * rollback runs on the thread that acknowledges.
     */
    private Executor executor() {
        var connection = owner == null ? null : owner.connection();
        if (connection instanceof ActiveMQProtonRemotingConnection amqp) {
            return amqp.getAmqpConnection()::runLater;
        }
        return connection != null && OpenWire.PROTOCOL.equals(connection.getProtocolName())
                ? (Executor) ArtemisFields.CONNECTION_EXECUTOR.get(connection)
                : server.getThreadPool();
    }

    private void rollBack() {
        try {
            stopConsumers();
            workLock.lock();
            try {
                EarlyRollback.perform(server, tx);
            } finally {
                workLock.unlock();
            }
        } catch (Exception e) {
            LOG.warn(
                    "Failed to roll back a transaction that exceeded a limit. It will be rolled back"
                            + " when its client ends it",
                    e);
        }
    }

    /**
     * Stops the transaction's consumers. They would otherwise receive the same messages repeatedly until those are
     * dead-lettered.
     */
    private void stopConsumers() {
        consumers.keySet().forEach(consumer -> consumer.setStarted(false));
        if (isEnded) {
            startConsumers();
        }
    }

    private void startConsumers() {
        consumers.keySet().stream()
                .filter(consumer -> !consumer.isClosed())
                .forEach(consumer -> consumer.setStarted(true));
    }

    @Override
    public void beforePrepare(Transaction same) {
        isCompleting = true;
    }

    @Override
    public void beforeCommit(Transaction same) {
        isCompleting = true;
    }

    @Override
    public void afterCommit(Transaction same) {
        end();
    }

    @Override
    public void afterRollback(Transaction same) {
        end();
        if (failure != null) {
            executor().execute(this::startConsumers);
        }
    }

    private synchronized void end() {
        isEnded = true;
        releaseBytes();
        if (isCounted) {
            isCounted = false;
            all.release(owner);
        }
        all.remove(this);
    }

    private synchronized void releaseBytes() {
        all.addBytes(-bytes);
        bytes = 0;
    }
}
