/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.stomp;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.protocol.session.TenantSession;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.protocol.stomp.ActiveMQStompException;
import org.apache.activemq.artemis.core.protocol.stomp.Stomp;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.protocol.stomp.StompFrame;
import org.apache.activemq.artemis.core.protocol.stomp.StompSession;
import org.apache.activemq.artemis.core.protocol.stomp.VersionedStompFrameHandler;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** Manages the transactions of one STOMP connection. Artemis keeps a separate session for each transaction. */
final class StompTransactions {
    private static final int ID_CHARACTERS_MAX = 64;

    private final StompConnection connection;
    private final VersionedStompFrameHandler artemis;
    private final OperationContext context;

    /**
     * Creates the handler.
     *
     * @param context the connection's operation context, in which its responses wait for storage
     */
    StompTransactions(StompConnection connection, VersionedStompFrameHandler artemis, OperationContext context) {
        this.connection = connection;
        this.artemis = artemis;
        this.context = context;
    }

    @Nullable
    StompFrame begin(StompFrame request) throws Exception {
        ((TenantSession) connection.getSession().getCoreSession())
                .textLimits()
                .checkLabel("transaction id", request.getHeader(Stomp.Headers.TRANSACTION), connection);
        var error = artemis.onBegin(request);
        var session = openSession(request);
        if (session != null) {
            // If the transaction had its own context, its receipts and those of other frames could overtake each other.
            ArtemisFields.STOMP_SESSION_CONTEXT.set(session, context);
        }
        return error;
    }

    /** Handles a COMMIT or an ABORT frame. A transaction whose commit fails is rolled back and has ended, too. */
    @Nullable
    StompFrame end(StompFrame request) throws Exception {
        requireOpenIfNamed(request);
        var session = openSession(request);
        if (session == null) {
            throw new ActiveMQStompException(connection, request.getCommand() + " needs a transaction header");
        }
        try {
            if (request.getCommand().equals(Stomp.Commands.COMMIT)) {
                session.getCoreSession().commit();
            } else {
                session.getCoreSession().rollback(false);
            }
        } finally {
            session.end();
        }
        return null;
    }

    /** Returns the transaction that the frame names, or null if it names none. */
    @Nullable
    Transaction requireOpenIfNamed(StompFrame request) throws ActiveMQStompException {
        var id = request.getHeader(Stomp.Headers.TRANSACTION);
        if (id == null) {
            return null;
        }
        var session = openSession(request);
        if (session == null) {
            throw new ActiveMQStompException(
                    connection,
                    "Transaction " + LineSanitizer.of(id, ID_CHARACTERS_MAX) + " is not open. Send BEGIN first");
        }
        return session.getCoreSession().getCurrentTransaction();
    }

    /**
     * Marks the transaction of a rejected frame as rollback-only, so that it cannot be committed without that frame.
     */
    void fail(StompFrame request, StompFrame error) {
        var session = openSession(request);
        if (session != null && !request.getCommand().equals(Stomp.Commands.BEGIN)) {
            session.getCoreSession()
                    .getCurrentTransaction()
                    .markAsRollbackOnly(new ActiveMQException(
                            "The transaction was rolled back because one of its frames was rejected: "
                                    + error.getHeader(Stomp.Headers.Error.MESSAGE),
                            ActiveMQExceptionType.TRANSACTION_ROLLED_BACK));
        }
    }

    private @Nullable StompSession openSession(StompFrame request) {
        var sessions = connection.getManager().getTransactedSessions().get(connection.getID());
        var session = sessions == null ? null : sessions.get(request.getHeader(Stomp.Headers.TRANSACTION));
        return session != null && session.isTxPending() ? session : null;
    }
}
