/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.protocol.session.OpenWireSupport.XaCaller;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.security.XaCompletion;
import io.quorummq.core.artemis.security.XaCompletion.Kind;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Optional;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.persistence.impl.journal.OperationContextImpl;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.TransactionInfo;
import org.jspecify.annotations.Nullable;

/**
 * Knows the command that a thread is executing. Artemis looks up an XA branch, and rejects some sends, without
 * passing on who sent the command. An interceptor sees each command first, on the same thread.
 */
final class OpenWireCallerTracker implements OpenWireInterceptor {
    /** An ID that no credential can have. */
    private static final String NOBODY = "";

    private static final Map<Byte, Kind> COMPLETIONS = Map.of(
            TransactionInfo.COMMIT_ONE_PHASE, Kind.ONE_PHASE_COMMIT,
            TransactionInfo.COMMIT_TWO_PHASE, Kind.TWO_PHASE_COMMIT,
            TransactionInfo.ROLLBACK, Kind.ROLLBACK);

    private static final ThreadLocal<@Nullable Begun> LAST = new ThreadLocal<>();

    @Override
    public boolean intercept(Command command, RemotingConnection connection) {
        LAST.set(
                command instanceof Message || usesBranch(command)
                        ? new Begun(
                                new WeakReference<>(command),
                                new WeakReference<>(connection),
                                OperationContextImpl.getContext())
                        : null);
        return true;
    }

    private static boolean usesBranch(@Nullable Command command) {
        return command instanceof TransactionInfo
                || (command instanceof Message send && send.getTransactionId() instanceof Xid)
                || (command instanceof MessageAck ack && ack.getTransactionId() instanceof Xid);
    }

    /** Returns the client whose command on an XA branch this thread is executing. */
    @SuppressWarnings("ReferenceEquality")
    Optional<XaCaller> xaCaller() {
        var last = LAST.get();
        if (last == null || last.context != OperationContextImpl.getContext()) {
            return Optional.empty();
        }
        var command = last.command.get();
        var connection = last.connection.get();
        if (connection == null || !usesBranch(command)) {
            return Optional.empty();
        }
        var kind = command instanceof TransactionInfo request ? COMPLETIONS.get(request.getType()) : null;
        return Optional.of(new XaCaller(
                CredentialSecurityManager.userOf(connection).orElse(NOBODY),
                kind == null ? null : new XaCompletion(kind, connection)));
    }

    /**
     * Returns the client whose unconfirmed send this thread is executing. A message for a temporary destination does not count,
     * because that may have ended with its only possible consumer.
     */
    @SuppressWarnings("ReferenceEquality")
    Optional<RemotingConnection> unconfirmedSender() {
        var last = LAST.get();
        var connection = last == null ? null : last.connection.get();
        if (last != null
                && connection != null
                && last.command.get() instanceof Message send
                && OpenWireCommands.current(connection) == send
                && !send.isResponseRequired()
                && send.getTransactionId() == null
                && (send.getDestination() == null || !send.getDestination().isTemporary())) {
            return Optional.of(connection);
        }
        return Optional.empty();
    }

    /**
     * The command that a thread has begun last. An idle thread must keep neither a message nor a closed connection alive.
     *
     * @param context the thread's operation context, which is current only while the command is being executed
     */
    private record Begun(
            WeakReference<Command> command,
            WeakReference<RemotingConnection> connection,
            @Nullable OperationContext context) {}
}
