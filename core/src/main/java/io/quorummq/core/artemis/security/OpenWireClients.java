/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.artemis.convert.ClassicDuplicates;
import io.quorummq.core.artemis.decode.UnsafeMessages;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.persistence.impl.journal.OperationContextImpl;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.jspecify.annotations.Nullable;

/**
 * Who ends a durable subscription or a distributed transaction over OpenWire: Artemis does that for anybody, without a word of who
 * asks, or whether they have logged in. The same thread gets the command first.
 */
public final class OpenWireClients {
    private static final String INTERCEPTOR = "org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor";
    private static final Set<String> FOR_ANYBODY = Set.of("RemoveSubscriptionInfo", "TransactionInfo");
    /** No credential has this id. */
    private static final String NOBODY = "";

    private static final ThreadLocal<@Nullable Command> LAST = new ThreadLocal<>();

    private final CredentialSecurityManager security;

    public OpenWireClients(CredentialSecurityManager security) {
        this.security = security;
    }

    /** Sees all commands of OpenWire, whose classes this module does not know; empty if nobody speaks it here. */
    public Optional<BaseInterceptor<?>> interceptor(UnsafeMessages unsafe) {
        try {
            var kind = Class.forName(INTERCEPTOR);
            return Optional.of((BaseInterceptor<?>) Proxy.newProxyInstance(
                    kind.getClassLoader(),
                    new Class<?>[] {kind},
                    (proxy, method, arguments) -> intercept(proxy, method, arguments, unsafe)));
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }

    private Object intercept(Object proxy, Method method, Object[] arguments, UnsafeMessages unsafe)
            throws ReflectiveOperationException {
        return switch (method.getName()) {
            case "intercept" -> {
                if (FOR_ANYBODY.contains(arguments[0].getClass().getSimpleName())
                        && arguments[1] instanceof SecurityAuth client) {
                    LAST.set(new Command(client, OperationContextImpl.getContext()));
                }
                prefixClientId(arguments[0]);
                unsafe.interceptOpenWire(arguments[0]);
                ClassicDuplicates.inspect(arguments[0]);
                yield true;
            }
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default -> getClass().getSimpleName();
        };
    }

    /** Artemis keeps client ids in one space. */
    private void prefixClientId(Object command) throws ReflectiveOperationException {
        var kind = command.getClass();
        if (!kind.getSimpleName().equals("ConnectionInfo")) {
            return;
        }
        var tenant = security.tenantOf((String) kind.getMethod("getUserName").invoke(command));
        if (!tenant.isDefault() && kind.getMethod("getClientId").invoke(command) instanceof String id) {
            kind.getMethod("setClientId", String.class).invoke(command, tenant.addressOf(id));
        }
    }

    /** The client whose command this thread performs; null if it performs none of these. */
    public @Nullable SecurityAuth current() {
        var last = LAST.get();
        return last != null && last.context == OperationContextImpl.getContext() ? last.client : null;
    }

    /** The id by which that client has logged in, or one that nobody has; null if this thread performs none of these commands. */
    public @Nullable String currentUser() {
        var client = current();
        return client == null
                ? null
                : CredentialSecurityManager.userOf(client.getRemotingConnection())
                        .orElse(NOBODY);
    }

    /** @param context the thread's while it performs the command, and not afterwards */
    private record Command(SecurityAuth client, @Nullable OperationContext context) {}
}
