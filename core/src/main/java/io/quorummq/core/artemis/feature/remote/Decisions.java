/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.extension.InternalBranch;
import io.quorummq.core.artemis.extension.RemoteBranches;
import io.quorummq.core.artemis.feature.outbox.BinaryFormat;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Futures;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerResourcePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outcomes of the transactions that this shard coordinates. A commit is recorded in the journal until every owner has
 * confirmed it. A transaction that has no record and is not in progress was rolled back.
 */
public final class Decisions implements ActiveMQServerResourcePlugin {
    /** The type of the journal record, which has the transaction's ID and the shards that may have a branch. */
    public static final byte RECORD_TYPE = 107;

    // The responses to an inquiry
    static final byte UNDECIDED = 0;
    static final byte COMMITTED = 1;
    static final byte ROLLED_BACK = 2;

    private static final Duration HEURISTIC_WAIT_MAX = Duration.ofMillis(750);
    private static final Logger LOG = LoggerFactory.getLogger(Decisions.class);

    private final RemoteContext context;
    private final Set<Long> undecided = ConcurrentHashMap.newKeySet();
    private final Map<Long, Decision> committed = new ConcurrentHashMap<>();

    /** A commit, with the shards that have not confirmed it and those that are being told. */
    record Decision(long recordId, long transaction, Set<Integer> unconfirmed, Set<Integer> asked) {
        Decision(long recordId, long transaction, Collection<Integer> shards) {
            this(recordId, transaction, ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet());
            unconfirmed.addAll(shards);
        }
    }

    Decisions(RemoteContext context) {
        this.context = context;
    }

    void read(RecordInfo stored) {
        var decision = BinaryFormat.read(
                stored.data,
                in -> new Decision(
                        stored.id,
                        in.readLong(),
                        BinaryFormat.readIds(in).stream().map(Long::intValue).toList()));
        committed.put(decision.transaction(), decision);
    }

    /** Follows a client's prepared transaction that is loaded from the journal, which does not say whether it has branches. */
    @Override
    public void afterPutTransaction(Xid xid, Transaction tx, @Nullable RemotingConnection connection) {
        if (connection != null
                || tx.getState() != Transaction.State.PREPARED
                || InternalBranch.of(xid).isPresent()) {
            return;
        }
        begin(tx.getID());
        expectBranches(tx, context.owners()::sharingShards);
        tx.addOperation(new TransactionOperationAbstract() {
            private @Nullable Decision decision;

            @Override
            public void beforeCommit(Transaction same) throws Exception {
                var shards = context.owners().sharingShards();
                if (context.isEnabled() && !shards.isEmpty() && !committed.containsKey(tx.getID())) {
                    decision = record(tx, shards);
                }
            }

            @Override
            public void afterCommit(Transaction same) {
                end(tx.getID(), decision);
            }

            @Override
            public void afterRollback(Transaction same) {
                end(tx.getID(), null);
            }
        });
    }

    /** Lets the completion of a prepared transaction find the heuristic outcomes of its branches. A silent shard has none. */
    void expectBranches(Transaction tx, Supplier<Collection<Integer>> shards) {
        var question = new Packet(Packet.Kind.HEURISTIC, context.shard(), tx.getID());
        RemoteBranches branches = commits -> {
            var outcomes = shards.get().stream()
                    .filter(shard -> context.isEnabled())
                    .map(shard -> context.call(shard, question)
                            .handle((response, failure) -> failure == null ? response[0] : UNDECIDED)
                            .completeOnTimeout(UNDECIDED, HEURISTIC_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS))
                    .toList();
            return RemoteClient.block(context, Futures.allOf(outcomes)).contains(commits ? ROLLED_BACK : COMMITTED);
        };
        branches.attachTo(tx);
    }

    /** Must be called before an owner is asked to prepare a branch. */
    void begin(long transaction) {
        undecided.add(transaction);
    }

    /**
     * Writes the decision for a transaction that is about to commit. The record is a part of that transaction, unless it is
     * prepared: its transaction manager has then decided, and repeats the commit after a failure.
     */
    @SuppressWarnings("try") // The lock is held but not otherwise referenced.
    Decision record(Transaction tx, Collection<Integer> shards) throws Exception {
        var storage = context.server().getStorageManager();
        var decision = new Decision(storage.generateID(), tx.getID(), shards);
        var bytes = BinaryFormat.write(Long.BYTES * (shards.size() + 2), out -> {
            out.writeLong(tx.getID());
            BinaryFormat.writeIds(out, shards.stream().map(Long::valueOf).toList());
        });
        try (var lock = storage.closeableReadLock()) {
            if (tx.getState() == Transaction.State.PREPARED) {
                storage.getMessageJournal().appendAddRecord(decision.recordId(), RECORD_TYPE, bytes, false);
            } else {
                storage.getMessageJournal()
                        .appendAddRecordTransactional(tx.getID(), decision.recordId(), RECORD_TYPE, bytes);
                tx.setContainsPersistent();
            }
        }
        return decision;
    }

    /** Must be called when the outcome of a transaction is durable. There is a decision only if it has committed. */
    void end(long transaction, @Nullable Decision decision) {
        if (decision != null) {
            committed.put(transaction, decision);
            announce(decision);
        }
        undecided.remove(transaction);
    }

    /** Responds to an owner's inquiry. Only a leader that is still in office can know that a record does not exist. */
    CompletableFuture<byte[]> outcomeOf(long transaction) {
        if (undecided.contains(transaction)) {
            return CompletableFuture.completedFuture(new byte[] {UNDECIDED});
        }
        var isCommitted = committed.containsKey(transaction);
        if (context.outboxes().pause().isActive()) {
            return CompletableFuture.completedFuture(new byte[] {UNDECIDED});
        }
        return isCommitted
                ? CompletableFuture.completedFuture(new byte[] {COMMITTED})
                : context.confirmLeadership().thenApply(confirmed -> new byte[] {ROLLED_BACK});
    }

    boolean isEmpty() {
        return committed.isEmpty();
    }

    /** Repeats the commits that an owner has not confirmed. Must be called several times a second. */
    void check() {
        committed.values().forEach(this::announce);
    }

    /** A backup must contain neither an owner's commit without the record, nor the deletion of the record without the commit. */
    private void announce(Decision decision) {
        var isConfirmed = decision.unconfirmed().isEmpty();
        if (context.isStopping() || context.outboxes().pause().isActive()) {
            return;
        }
        if (isConfirmed) {
            delete(decision);
            return;
        }
        for (var shard : decision.unconfirmed()) {
            if (decision.asked().add(shard)) {
                var commit = new Packet(Packet.Kind.COMMIT, context.shard(), decision.transaction());
                BackgroundTasks.whenDone(context.call(shard, commit), (response, failure) -> {
                    if (failure == null) {
                        decision.unconfirmed().remove(shard);
                    } else {
                        LOG.debug(
                                "Failed to commit transaction {} on shard {}. Will retry.",
                                decision.transaction(),
                                shard,
                                failure);
                        decision.asked().remove(shard);
                    }
                });
            }
        }
    }

    /** If a crash undoes the deletion, the next leader repeats the commits, which then have no effect. */
    private void delete(Decision decision) {
        try {
            if (committed.remove(decision.transaction(), decision)) {
                context.server().getStorageManager().deleteMapRecord(decision.recordId(), false);
            }
        } catch (Exception e) {
            LOG.debug("Failed to delete the decision about transaction {}", decision.transaction(), e);
        }
    }
}
