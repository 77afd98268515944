/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security.xa;

import io.quorummq.core.LogLimiter;
import java.time.Duration;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.exception.ActiveMQXAException;
import org.apache.activemq.artemis.core.transaction.ResourceManager;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.Transaction.State;
import org.apache.activemq.artemis.utils.RunnableEx;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the XA error for a commit or rollback that Artemis rejects with an ordinary exception, which a transaction manager takes for an outage. */
public final class XaErrors {
    private static final Logger LOG = LoggerFactory.getLogger(XaErrors.class);
    private static final LogLimiter WARNINGS = new LogLimiter(Duration.ofSeconds(10), System::nanoTime);

    private XaErrors() {}

    /** Rejects a one-phase commit of a prepared branch, and a two-phase commit of an unprepared one. */
    public static void checkPhase(@Nullable Transaction branch, boolean isOnePhase) throws ActiveMQXAException {
        if (branch != null && branch.getState() == (isOnePhase ? State.PREPARED : State.ACTIVE)) {
            throw new ActiveMQXAException(
                    XAException.XAER_PROTO,
                    "Cannot commit branch " + branch.getXid()
                            + (isOnePhase ? " in one phase: it is prepared" : " in two phases: it is not prepared"));
        }
    }

    /** Rejects the rollback of a suspended branch, which Artemis would replace with the session's current transaction. */
    public static void checkNotSuspended(@Nullable Transaction branch) throws ActiveMQXAException {
        if (branch != null && branch.getState() == State.SUSPENDED) {
            throw new ActiveMQXAException(
                    XAException.XAER_PROTO, "Cannot roll back branch " + branch.getXid() + ": it is suspended");
        }
    }

    /** Prepares or commits a branch, and reports a failure that has rolled it back as an XA rollback. */
    public static void reportRollback(@Nullable Transaction branch, RunnableEx step) throws Exception {
        try {
            step.run();
        } catch (ActiveMQException e) {
            if (branch != null && branch.getState() == State.ROLLEDBACK) {
                // The Artemis client discards the text of an XA error.
                if (WARNINGS.allows()) {
                    LOG.warn("Rolled back XA branch {}: {}", XaOwnerRegistry.key(branch.getXid()), e.getMessage());
                }
                throw new ActiveMQXAException(XAException.XA_RBROLLBACK, e.getMessage());
            }
            throw e;
        }
    }

    static ActiveMQXAException missing(Xid xid, ResourceManager resources) {
        if (resources.getHeuristicCommittedTransactions().contains(xid)) {
            return new ActiveMQXAException(XAException.XA_HEURCOM, "Branch " + xid + " was committed by an operator");
        }
        if (resources.getHeuristicRolledbackTransactions().contains(xid)) {
            return new ActiveMQXAException(XAException.XA_HEURRB, "Branch " + xid + " was rolled back by an operator");
        }
        return new ActiveMQXAException(XAException.XAER_NOTA, "Branch " + xid + " is unknown");
    }
}
