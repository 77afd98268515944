/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.extension.TransactionProperty;
import io.quorummq.core.artemis.extension.WriteCompletion;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.transaction.xa.XAException;
import org.apache.activemq.artemis.core.exception.ActiveMQXAException;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The acknowledgements of one client transaction that belong to other shards. They are sent when the transaction ends, and its own
 * commit or prepare is written only when every owner has agreed. No thread waits for that. If an owner fails, the transaction is
 * rolled back and its client is disconnected, as in a failover.
 */
final class RemoteAcks extends TransactionOperationAbstract {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteAcks.class);

    private static final int PROPERTY = TransactionProperty.REMOTE_ACKS.index();

    /** Keeps a client that repeats a rejected prepare, as during a split, from using up the delivery attempts of its messages. */
    private static final Duration REJECTION_DELAY = Duration.ofMillis(250);

    private final RemoteContext context;
    private final Decisions decisions;
    private final Transaction tx;
    private final long id;
    private final List<ProxyReference> unvoted = new ArrayList<>();
    private final Set<RemoteClient> clients = new HashSet<>(2);
    private final Map<ProxyLink, List<Frame.DeliveryId>> byOwner = new LinkedHashMap<>(2);

    private boolean hasBranches;

    private boolean isEnded;
    private @Nullable CompletableFuture<Void> preparing;
    private volatile Decisions.@Nullable Decision decision;

    private RemoteAcks(Transaction tx, RemoteContext context, Decisions decisions) {
        this.context = context;
        this.decisions = decisions;
        this.tx = tx;
        this.id = tx.getID();
    }

    static RemoteAcks of(Transaction tx, RemoteContext context, Decisions decisions) {
        return find(tx).orElseGet(() -> {
            var acks = new RemoteAcks(tx, context, decisions);
            tx.putProperty(PROPERTY, acks);
            // These operations are called after the ordinary ones, which may still write or reject the commit.
            tx.afterStore(acks);
            return acks;
        });
    }

    /** Ignores the acknowledgements that were rolled back early, because the transaction exceeded a limit. */
    static Optional<RemoteAcks> find(Transaction tx) {
        return tx.getProperty(PROPERTY) instanceof RemoteAcks acks && acks.id == tx.getID()
                ? Optional.of(acks)
                : Optional.empty();
    }

    synchronized void add(ProxyReference ref) {
        clients.add(ref.source().feed().client());
        unvoted.add(ref);
    }

    /** Assigns the acknowledgements to their owners, and returns the shards of those. A deleted queue needs none. */
    private synchronized List<Integer> collect() {
        for (var ref : unvoted) {
            if (!ref.source().isQueueDeleted()) {
                byOwner.computeIfAbsent(ref.source().owner(), first -> new ArrayList<>())
                        .add(ref.id());
            }
        }
        unvoted.clear();
        return byOwner.keySet().stream()
                .map(owner -> owner.link().peer())
                .distinct()
                .toList();
    }

    /** Asks the owners to prepare their branches, or the only owner to commit. */
    private synchronized CompletableFuture<?> vote(boolean isOnePhase) {
        if (isEnded || hasBranches) {
            return CompletableFuture.failedFuture(new IllegalStateException("it is already being completed"));
        }
        if (!isOnePhase) {
            hasBranches = true;
            decisions.begin(id);
        }

        var votes = new ArrayList<CompletableFuture<List<String>>>();
        byOwner.forEach((owner, deliveries) -> votes.add(
                owner.call(call -> new Frame.Acknowledge(call, isOnePhase ? 0 : id, tx.isAsync(), deliveries))));
        // Waits for all votes, so that a rollback cannot overtake one.
        return CompletableFuture.allOf(votes.toArray(CompletableFuture[]::new));
    }

    /**
     * Defers the commit record. Artemis then reports the commit to a private operation context, because the client's context
     * only counts completed writes, and would take a later one for this commit. The client's responses are held meanwhile.
     */
    @Override
    public void beforeCommit(Transaction same) throws Exception {
        var shards = collect();
        if (shards.isEmpty()) {
            return;
        }
        if (tx.getState() == Transaction.State.PREPARED) {
            decision = decisions.record(tx, shards);
            return;
        }
        var isOnePhase = shards.size() == 1 && !hasOwnWork();
        if (!isOnePhase) {
            decision = decisions.record(tx, shards);
        }
        var storage = context.server().getStorageManager();
        var ofClient = storage.getContext();
        var own = context.server().newOperationContext();
        var ended = new CompletableFuture<Void>();
        var reopen = reopening();
        storage.setContext(own);
        tx.delay();
        tx.afterWired(() -> {
            storage.setContext(ofClient);
            context.responses().hold(ofClient, ended);
            own.executeOnCompletion(new WriteCompletion(ended));
            afterVotes(
                    vote(isOnePhase),
                    !isOnePhase,
                    this::writeCommit,
                    failure -> abort(failure, ofClient, reopen, ended));
        });
    }

    /** Returns whether anything but the owners' acknowledgements depends on the outcome, which one phase may leave unknown. */
    private boolean hasOwnWork() {
        return tx.isContainsPersistent()
                || tx.getAllOperations().stream().anyMatch(operation -> {
                    var refs = operation.getRelatedMessageReferences();
                    return operation instanceof RemoteReplies.PendingReply
                            || (refs != null && !refs.stream().allMatch(ProxyReference.class::isInstance));
                });
    }

    /** Returns the action that gives the transaction back its operations, which Artemis takes away when it commits. */
    private Runnable reopening() {
        var operations = (List<?>) ArtemisFields.TRANSACTION_OPERATIONS.get(tx);
        var storeOperations = (List<?>) ArtemisFields.TRANSACTION_STORE_OPERATIONS.get(tx);
        return () -> {
            ArtemisFields.TRANSACTION_OPERATIONS.set(tx, operations);
            ArtemisFields.TRANSACTION_STORE_OPERATIONS.set(tx, storeOperations);
            tx.setState(Transaction.State.ROLLBACK_ONLY);
        };
    }

    @SuppressWarnings("try") // The lock is held but not otherwise referenced.
    private void writeCommit() {
        try (var lock = context.server().getStorageManager().closeableReadLock()) {
            synchronized ((Object) ArtemisFields.TRANSACTION_LOCK.get(tx)) {
                // Artemis silently drops a deferred commit when the transaction times out.
                if (ArtemisFields.TRANSACTION_DEFERRED.get(tx) == null) {
                    throw new IllegalStateException("it has timed out");
                }
                tx.delayDone();
            }
        }
    }

    private void afterVotes(CompletableFuture<?> votes, boolean writes, Runnable proceed, Consumer<Throwable> abort) {
        Runnable step = () -> {
            try {
                proceed.run();
            } catch (RuntimeException e) {
                abort.accept(e);
            }
        };
        BackgroundTasks.whenDone(votes, (done, failure) -> {
            if (failure != null) {
                // Another thread, because this one may be in the middle of the commit.
                context.execute(() -> abort.accept(FutureFailure.cause(failure)));
            } else if (writes) {
                context.afterBackupPause(() -> context.execute(step));
            } else {
                context.execute(step);
            }
        });
    }

    /** Prepares an XA transaction, and holds the responses of this thread's client until that is durable. */
    void prepare() {
        var ofClient = context.server().getStorageManager().getContext();
        var ended = new CompletableFuture<Void>();
        CompletableFuture<Void> earlier;
        synchronized (this) {
            earlier = preparing;
            preparing = Objects.requireNonNullElse(earlier, ended);
        }
        context.responses().hold(ofClient, ended);
        Consumer<Throwable> abort = failure -> abort(failure, ofClient, () -> {}, ended);
        if (earlier != null) {
            afterVotes(earlier, false, () -> requirePrepared(ended), abort);
            return;
        }
        Consumer<Throwable> afterPause = rejection -> context.after(REJECTION_DELAY, () -> abort.accept(rejection));
        var shards = collect();
        decisions.expectBranches(tx, () -> shards);
        afterVotes(
                vote(false),
                true,
                () -> afterVotes(context.write(tx::prepare), false, () -> requirePrepared(ended), afterPause),
                abort);
    }

    /** Artemis ignores the request to prepare a transaction that was rolled back in the meantime. */
    private void requirePrepared(CompletableFuture<Void> ended) {
        if (tx.getState() != Transaction.State.PREPARED && tx.getState() != Transaction.State.COMMITTED) {
            throw new IllegalStateException("it was rolled back while it was being prepared");
        }
        ended.complete(null);
    }

    @Override
    public synchronized void beforePrepare(Transaction same) throws ActiveMQXAException {
        if (!unvoted.isEmpty()) {
            throw new ActiveMQXAException(
                    XAException.XAER_PROTO, "a session has received a message in the transaction during its prepare");
        }
    }

    /** Disconnects the clients before they can get a response, which would report success, and rolls the transaction back. */
    private void abort(Throwable failure, OperationContext ofClient, Runnable reopen, CompletableFuture<Void> ended) {
        var reason = "its transaction could not be completed on another shard: " + failure.getMessage();
        var connections = new HashSet<RemotingConnection>();
        synchronized (this) {
            clients.forEach(client -> connections.add(client.connection()));
        }
        for (var session : context.server().getSessions()) {
            if (ofClient.equals(session.getSessionContext())) {
                connections.add(session.getRemotingConnection());
            }
        }
        connections.forEach(connection -> context.disconnect(connection, reason));
        var rolledBack = context.write(() -> {
            reopen.run();
            if (tx.getXid() != null) {
                context.server().getResourceManager().removeTransaction(tx.getXid(), null);
            }
            tx.rollback();
        });
        BackgroundTasks.whenDone(rolledBack, (done, unwritten) -> {
            if (unwritten != null) {
                LOG.debug("Failed to roll back transaction {}", id, unwritten);
            }
            ended.complete(null);
        });
    }

    /** Ends the branches before the rollback releases their messages. An owner that has lost its link asks for the outcome. */
    @Override
    public synchronized void beforeRollback(Transaction same) {
        isEnded = true;
        if (hasBranches) {
            byOwner.keySet().forEach(owner -> owner.link().send(new Frame.Unprepare(id)));
        }
    }

    @Override
    public void afterRollback(Transaction same) {
        decisions.end(id, null);
    }

    @Override
    public void afterCommit(Transaction same) {
        decisions.end(id, decision);
    }
}
