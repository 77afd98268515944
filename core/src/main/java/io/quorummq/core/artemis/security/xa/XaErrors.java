/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security.xa;

import io.quorummq.core.artemis.security.XaCompletion;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.core.exception.ActiveMQXAException;
import org.apache.activemq.artemis.core.transaction.ResourceManager;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.Transaction.State;
import org.jspecify.annotations.Nullable;

/** Chooses the XA error for a commit or rollback that Artemis rejects with an ordinary exception, which a transaction manager takes for an outage. */
public final class XaErrors {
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

    /** Checks an OpenWire request. The cause of the unchecked exception is the error for the client. */
    static void check(XaCompletion request, Xid xid, @Nullable Transaction branch, ResourceManager resources) {
        try {
            if (branch == null) {
                throw missing(xid, resources);
            }
            if (request != XaCompletion.ROLLBACK) {
                checkPhase(branch, request == XaCompletion.ONE_PHASE_COMMIT);
            }
        } catch (ActiveMQXAException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    private static ActiveMQXAException missing(Xid xid, ResourceManager resources) {
        if (resources.getHeuristicCommittedTransactions().contains(xid)) {
            return new ActiveMQXAException(XAException.XA_HEURCOM, "Branch " + xid + " was committed by an operator");
        }
        if (resources.getHeuristicRolledbackTransactions().contains(xid)) {
            return new ActiveMQXAException(XAException.XA_HEURRB, "Branch " + xid + " was rolled back by an operator");
        }
        return new ActiveMQXAException(XAException.XAER_NOTA, "Branch " + xid + " is unknown");
    }
}
