/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import static io.quorummq.core.artemis.message.OpenWire.call;

import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Tells an operator why it cannot create an OpenWire producer for a tenant of another shard. Artemis reports a missing
 * permission before the session sees the destination. This error precedes that one, and the client ignores the second response.
 */
public record OpenWireProducerCheck(CredentialSecurityManager security) {
    /** Returns the interceptor of incoming commands, or an empty result if OpenWire is not installed. */
    public Optional<BaseInterceptor<?>> interceptor() {
        return OpenWire.interceptor((command, connection) -> {
            if (command.getClass().getSimpleName().equals("ProducerInfo")) {
                check(command, connection);
            }
            return true; // Otherwise Artemis would close the connection.
        });
    }

    private void check(Object producer, RemotingConnection connection) throws ReflectiveOperationException {
        var destination = call(producer, "getDestination");
        if (destination == null || !(boolean) call(producer, "isResponseRequired")) {
            return;
        }
        var error = security.foreignTenantError(
                CredentialSecurityManager.userOf(connection).orElse(null),
                SimpleString.of(String.valueOf(call(destination, "getPhysicalName"))));
        if (error.isPresent()) {
            OpenWire.sendError(
                    connection,
                    (int) call(producer, "getCommandId"),
                    "javax.jms.InvalidDestinationException",
                    String.valueOf(error.get().getMessage()));
        }
    }
}
