/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security.xa;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerResourcePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.Transaction.State;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Tracks each XA transaction branch until its commit or rollback is durable. Artemis forgets a branch as soon as the
 * commit or rollback begins.
 */
public final class XaBranchTracker implements ActiveMQServerResourcePlugin {
    private final Map<Xid, Branch> branches = new ConcurrentHashMap<>();

    @Override
    public void afterPutTransaction(Xid xid, Transaction tx, RemotingConnection connection) {
        var branch = new Branch(xid, tx);
        var holder = branches.compute(xid, (same, known) -> known == null || known.isEnding ? branch : known);
        if (holder == branch) {
            tx.addOperation(branch);
        }
    }

    /** Marks the branch as completing. Called immediately before a commit or rollback. */
    @Override
    public void beforeRemoveTransaction(Xid xid, RemotingConnection connection) {
        find(xid).ifPresent(branch -> branch.isEnding = true);
    }

    Optional<Branch> find(Xid xid) {
        return Optional.ofNullable(branches.get(xid));
    }

    /** Returns the prepared branches that are being committed or rolled back. */
    List<Xid> completingBranches() {
        return branches.values().stream()
                .filter(branch -> branch.isEnding && branch.prepared.isDone())
                .map(branch -> branch.xid)
                .toList();
    }

    /** Returns the transactions that can still be committed or rolled back, including those of AMQP clients. */
    public List<Transaction> undecided() {
        return branches.values().stream()
                .filter(branch -> !branch.isCompleted())
                .map(branch -> branch.tx)
                .toList();
    }

    /** A transaction branch. Artemis invokes its callbacks when the corresponding writes are durable. */
    final class Branch extends TransactionOperationAbstract {
        private final Xid xid;
        private final Transaction tx;
        private final CompletableFuture<Void> prepared = new CompletableFuture<>();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private volatile boolean isEnding;

        private Branch(Xid xid, Transaction tx) {
            this.xid = xid;
            this.tx = tx;
            if (tx.getState() == State.PREPARED) {
                prepared.complete(null); // The branch was recovered from the journal.
            }
        }

        Transaction transaction() {
            return tx;
        }

        CompletableFuture<Void> prepared() {
            return prepared;
        }

        CompletableFuture<Void> ended() {
            return ended;
        }

        /** Returns whether the branch has been committed or rolled back. Also false if such an attempt was rejected. */
        boolean isCompleted() {
            return tx.getState() == State.COMMITTED || tx.getState() == State.ROLLEDBACK;
        }

        @Override
        public void afterPrepare(Transaction same) {
            prepared.complete(null);
        }

        @Override
        public void afterCommit(Transaction same) {
            end();
        }

        @Override
        public void afterRollback(Transaction same) {
            end();
        }

        private void end() {
            branches.remove(xid, this);
            prepared.complete(null); // Artemis does not report the prepare once the branch is being completed.
            ended.complete(null);
        }
    }
}
