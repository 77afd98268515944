/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.message.convert.OpenWireDuplicateBypass;
import io.quorummq.core.artemis.message.convert.OrderlyRelease;
import io.quorummq.core.artemis.message.decode.UnsafeMessageInterceptor;
import io.quorummq.core.artemis.security.XaCompletion.Kind;
import io.quorummq.core.tenant.TenantName;
import java.util.Map;
import java.util.Optional;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.persistence.impl.journal.OperationContextImpl;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the OpenWire client that uses a distributed transaction. Artemis looks up the branch without passing on
 * who sent the command. An interceptor sees each command first, on the same thread, and records the client.
 */
public final class OpenWireCallerTracker {
    /** An ID that no credential can have. */
    private static final String NOBODY = "";

    /** The keys are the types of {@code TransactionInfo}. */
    private static final Map<Integer, Kind> COMPLETIONS =
            Map.of(2, Kind.ONE_PHASE_COMMIT, 3, Kind.TWO_PHASE_COMMIT, 4, Kind.ROLLBACK);

    private static final ThreadLocal<@Nullable Command> LAST = new ThreadLocal<>();

    private final CredentialSecurityManager security;
    private final OpenWireConsumerClientIds consumerIds;
    private final OpenWireReplyAdvisories advisories;

    public OpenWireCallerTracker(ActiveMQServer server, CredentialSecurityManager security, SubscriptionClaims claims) {
        this.security = security;
        this.consumerIds = new OpenWireConsumerClientIds(server, security, claims);
        this.advisories = new OpenWireReplyAdvisories(server, security);
    }

    public OpenWireReplyAdvisories advisories() {
        return advisories;
    }

    /** Returns an interceptor for all OpenWire commands, or an empty result if OpenWire is not on the class path. */
    public Optional<BaseInterceptor<?>> interceptor(UnsafeMessageInterceptor unsafe) {
        return OpenWire.interceptor((command, connection) -> {
            if (command.getClass().getSimpleName().equals("TransactionInfo")
                    && connection instanceof SecurityAuth client) {
                var type = (Byte) command.getClass().getMethod("getType").invoke(command);
                LAST.set(new Command(client, OperationContextImpl.getContext(), COMPLETIONS.get(type.intValue())));
            } else if (connection instanceof SecurityAuth client && isWorkInBranch(command)) {
                LAST.set(new Command(client, OperationContextImpl.getContext(), null));
            } else {
                LAST.set(null);
            }
            prefixClientId(command, connection);
            if (command.getClass().getSimpleName().equals("ConsumerInfo")) {
                if (!consumerIds.complete(command, connection)) {
                    return false;
                }
                advisories.subscribe(command, connection);
            }
            unsafe.interceptOpenWire(command);
            OpenWireDuplicateBypass.inspect(command);
            OrderlyRelease.inspect(command, connection);
            return true;
        });
    }

    /** Returns whether the command is a send or an acknowledgement in an XA branch. */
    private static boolean isWorkInBranch(Object command) throws ReflectiveOperationException {
        var kind = command.getClass();
        return (kind.getSimpleName().endsWith("Message") || kind.getSimpleName().equals("MessageAck"))
                && kind.getMethod("getTransactionId").invoke(command) instanceof Xid;
    }

    /** Adds the tenant's prefix to the client ID, because Artemis keeps all client IDs in one namespace. */
    private void prefixClientId(Object command, RemotingConnection connection) throws ReflectiveOperationException {
        var kind = command.getClass();
        var tenant = switch (kind.getSimpleName()) {
            case "ConnectionInfo" ->
                security.tenantOfLogin(
                        (String) kind.getMethod("getUserName").invoke(command),
                        (String) kind.getMethod("getPassword").invoke(command),
                        connection);
            // Artemis compares this client ID with that of the connection.
            case "RemoveSubscriptionInfo" ->
                security.tenantOf(CredentialSecurityManager.userOf(connection).orElse(null));
            default -> TenantName.DEFAULT;
        };
        if (!tenant.isDefault() && kind.getMethod("getClientId").invoke(command) instanceof String id) {
            kind.getMethod("setClientId", String.class).invoke(command, tenant.addressOf(id));
        }
    }

    /**
     * Returns the command that this thread is executing, or null if it is not one of the tracked commands.
     */
    private @Nullable Command current() {
        var last = LAST.get();
        return last != null && last.context == OperationContextImpl.getContext() ? last : null;
    }

    /**
     * Returns the ID with which the current client logged in, or an ID that no credential has if it has not logged in.
     * Returns null if this thread is not executing one of the tracked commands.
     */
    public @Nullable String currentUser() {
        var command = current();
        return command == null
                ? null
                : CredentialSecurityManager.userOf(command.client.getRemotingConnection())
                        .orElse(NOBODY);
    }

    /** Returns how the command that this thread is executing completes its transaction, or null if it does not. */
    public @Nullable XaCompletion currentCompletion() {
        var command = current();
        return command == null || command.completion == null
                ? null
                : new XaCompletion(command.completion, command.client.getRemotingConnection());
    }

    /**
     * An intercepted command and the client that sent it.
     *
     * @param context the thread's operation context, which is current only while the command is being executed
     */
    private record Command(
            SecurityAuth client,
            @Nullable OperationContext context,
            @Nullable Kind completion) {}
}
