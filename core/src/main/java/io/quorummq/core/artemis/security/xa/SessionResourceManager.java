/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security.xa;

import io.quorummq.core.artemis.extension.InternalBranch;
import io.quorummq.core.artemis.extension.RemoteBranches;
import io.quorummq.core.artemis.security.XaCompletion;
import io.quorummq.core.artemis.security.XaCompletion.Kind;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.exception.ActiveMQXAException;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.transaction.ResourceManager;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.Transaction.State;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/**
 * The view of XA transactions that a session gets. A branch remains visible while it is being committed or rolled back,
 * and a repeated commit or rollback gets its response only when the first one is durable. Prepared branches of other
 * users are hidden.
 *
 * @param user the session's user, or null for the broker itself
 * @param completion the OpenWire request for which the branch is looked up, if it completes one
 */
public record SessionResourceManager(
        ResourceManager engine,
        StorageManager storage,
        XaBranchTracker branches,
        DeferredResponses answers,
        XaOwnerRegistry owners,
        @Nullable String user,
        @Nullable XaCompletion completion)
        implements ResourceManager {
    @Override
    public List<Xid> getInDoubtTransactions() {
        // Read these first: a branch may finish completing in the meantime, but must not start to.
        var all = new LinkedHashSet<>(branches.completingBranches());
        all.addAll(engine.getInDoubtTransactions());
        return all.stream()
                .filter(xid -> InternalBranch.of(xid).isEmpty() && owners.mayComplete(user, xid))
                .toList();
    }

    /**
     * Returns the transaction of a branch. Also holds the response to a repeated prepare, which Artemis would send
     * immediately.
     */
    @Override
    public @Nullable Transaction getTransaction(Xid xid) {
        if (completion == null) {
            return find(xid);
        }
        try {
            return beginCompletion(xid, completion);
        } catch (Exception e) {
            throw new IllegalStateException(e.getMessage(), e); // OpenWireErrors reports the cause.
        }
    }

    /** Checks and removes a branch as a core session does. OpenWire only removes the branches that it has started, and only afterward. */
    private Transaction beginCompletion(Xid xid, XaCompletion request) throws Exception {
        var isCommit = request.kind() != Kind.ROLLBACK;
        if (isCommit) {
            XaErrors.checkPhase(peek(xid), request.kind() == Kind.ONE_PHASE_COMMIT);
        }
        completeIfMixed(xid, isCommit, request.connection());
        var tx = removeTransaction(xid, request.connection());
        if (tx == null) {
            throw XaErrors.missing(xid, engine);
        }
        if (isCommit && tx.getState() == State.ROLLBACK_ONLY) {
            XaErrors.reportRollback(tx, tx::commit);
        }
        return tx;
    }

    /**
     * Completes a prepared branch and throws {@code XA_HEURMIX} if an operator has given its part on another shard the other outcome.
     * That outcome is reported for the branch until it is forgotten.
     */
    public void completeIfMixed(Xid xid, boolean commits, RemotingConnection connection) throws Exception {
        var prepared = Optional.ofNullable(peek(xid)).filter(tx -> tx.getState() == State.PREPARED);
        var parts = prepared.flatMap(RemoteBranches::of).orElse(null);
        var tx = parts != null && parts.contradict(commits) ? engine.removeTransaction(xid, connection) : null;
        if (tx != null) {
            // Artemis has no record for a mixed outcome, so one of each kind stands for it.
            for (var isCommit : List.of(true, false)) {
                engine.putHeuristicCompletion(storage.storeHeuristicCompletion(xid, isCommit), xid, isCommit);
            }
            if (commits) {
                tx.commit(false);
            } else {
                tx.rollback();
            }
        }
        if (tx != null || (prepared.isEmpty() && isMixed(xid))) {
            throw new ActiveMQXAException(
                    XAException.XA_HEURMIX,
                    "An operator has given the part of branch " + xid + " on another shard the other outcome");
        }
    }

    private boolean isMixed(Xid xid) {
        return engine.getHeuristicCommittedTransactions().contains(xid)
                && engine.getHeuristicRolledbackTransactions().contains(xid);
    }

    /** Returns a branch without holding the response. A commit or rollback that waited for the prepare would wait for itself. */
    public @Nullable Transaction peek(Xid xid) {
        var tx = engine.getTransaction(xid);
        return isOwnedByOthers(xid, tx) ? null : tx;
    }

    private @Nullable Transaction find(Xid xid) {
        var tx = engine.getTransaction(xid);
        if (isOwnedByOthers(xid, tx)) {
            return null;
        }
        if (tx == null || tx.getState() == State.PREPARED) {
            branches.find(xid).ifPresent(branch -> answers.holdUntil(tx == null ? branch.ended() : branch.prepared()));
        }
        return tx;
    }

    /** Removes the transaction of a branch. This is the first step of every commit or rollback. */
    @Override
    public @Nullable Transaction removeTransaction(Xid xid, RemotingConnection connection) throws ActiveMQException {
        if (isOwnedByOthers(xid, engine.getTransaction(xid))) {
            return null;
        }
        var branch = branches.find(xid);
        var tx = engine.removeTransaction(xid, connection);
        if (tx != null) {
            owners.markAsNotHeuristic(xid);
        }
        if (tx != null || branch.isEmpty()) {
            return tx;
        }
        if (!branch.get().isCompleted()) {
            // Artemis loses a branch whose completion it rejected, such as a one-phase commit after a prepare.
            return branch.get().transaction();
        }
        answers.holdUntil(branch.get().ended());
        return null;
    }

    private boolean isOwnedByOthers(Xid xid, @Nullable Transaction tx) {
        if (isReserved(xid)) {
            return true;
        }
        return tx != null
                && (tx.getState() == State.PREPARED ? !owners.mayComplete(user, xid) : owners.isForeign(user, tx));
    }

    /**
     * Forgets a heuristic completion. A repeated request finds nothing, so its response waits until earlier writes are
     * durable.
     */
    @Override
    public long removeHeuristicCompletion(Xid xid) {
        if (owners.storedOwner(xid).isPresent() && !owners.mayComplete(user, xid)) {
            return -1;
        }
        var id = engine.removeHeuristicCompletion(xid);
        if (id < 0) {
            answers.holdUntilEarlierWritesDurable();
        } else {
            forgetFurtherRecords(xid);
            owners.forget(xid);
        }
        return id;
    }

    private void forgetFurtherRecords(Xid xid) {
        try {
            for (long id; (id = engine.removeHeuristicCompletion(xid)) >= 0; ) {
                storage.deleteHeuristicCompletion(id);
            }
        } catch (Exception e) {
            throw new IllegalStateException("failed to forget the mixed outcome of branch " + xid, e);
        }
    }

    @Override
    public boolean putTransaction(Xid xid, Transaction tx, RemotingConnection connection) throws ActiveMQException {
        owners.recordTenant(user, tx);
        return !isReserved(xid) && engine.putTransaction(xid, tx, connection);
    }

    /** Returns whether a client uses the ID of a branch that this shard would prepare for another one. */
    private boolean isReserved(Xid xid) {
        return user != null && InternalBranch.of(xid).isPresent();
    }

    @Override
    public int getTimeoutSeconds() {
        return engine.getTimeoutSeconds();
    }

    @Override
    public List<Xid> getPreparedTransactions() {
        return engine.getPreparedTransactions();
    }

    @Override
    public Map<Xid, Long> getPreparedTransactionsWithCreationTime() {
        return engine.getPreparedTransactionsWithCreationTime();
    }

    @Override
    public void putHeuristicCompletion(long recordId, Xid xid, boolean isCommit) {
        engine.putHeuristicCompletion(recordId, xid, isCommit);
    }

    @Override
    public List<Xid> getHeuristicCommittedTransactions() {
        return engine.getHeuristicCommittedTransactions();
    }

    @Override
    public List<Xid> getHeuristicRolledbackTransactions() {
        return engine.getHeuristicRolledbackTransactions();
    }

    @Override
    public int size() {
        return engine.size();
    }

    @Override
    public void start() throws Exception {
        engine.start();
    }

    @Override
    public void stop() throws Exception {
        engine.stop();
    }

    @Override
    public boolean isStarted() {
        return engine.isStarted();
    }
}
