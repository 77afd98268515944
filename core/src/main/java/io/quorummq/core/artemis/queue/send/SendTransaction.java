/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Helper methods for the transaction that Artemis passes along with a send. In a session that is not transacted, that
 * transaction holds only the acknowledgements of the session's consumers, and the send is not part of it.
 */
public final class SendTransaction {
    private SendTransaction() {}

    /** Returns whether the send is part of the transaction. */
    public static boolean includesSend(ServerSession session, @Nullable Transaction tx) {
        return tx != null && !(session instanceof CommitMode mode && mode.commitsEachSend());
    }

    /**
     * Makes the commit report a rejected send, because Core clients do not wait for the response to a send in a
     * transaction.
     */
    public static void fail(ServerSession session, @Nullable Transaction tx, ActiveMQException rejection) {
        if (tx != null && includesSend(session, tx)) {
            tx.markAsRollbackOnly(rejection);
        }
    }

    /** Implemented by sessions, because Artemis shows this setting only to subclasses. */
    public interface CommitMode {
        boolean commitsEachSend();
    }
}
