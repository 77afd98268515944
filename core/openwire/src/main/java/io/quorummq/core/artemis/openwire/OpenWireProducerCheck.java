/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.security.CredentialSecurityManager;
import javax.jms.InvalidDestinationException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ProducerInfo;

/**
 * Tells an operator why it cannot create an OpenWire producer for a tenant of another shard. Artemis reports a missing
 * permission before the session sees the destination. This error precedes that one, and the client ignores the second response.
 */
record OpenWireProducerCheck(CredentialSecurityManager security) implements OpenWireInterceptor {
    @Override
    public boolean intercept(Command command, RemotingConnection connection) {
        if (command instanceof ProducerInfo producer) {
            check(producer, connection);
        }
        return true; // Otherwise Artemis would close the connection.
    }

    private void check(ProducerInfo producer, RemotingConnection connection) {
        var destination = producer.getDestination();
        if (destination == null || !producer.isResponseRequired()) {
            return;
        }
        var error = security.foreignTenantError(
                CredentialSecurityManager.userOf(connection).orElse(null),
                SimpleString.of(String.valueOf(destination.getPhysicalName())));
        if (error.isPresent()) {
            OpenWireCommands.sendError(
                    connection,
                    producer,
                    new InvalidDestinationException(error.get().getMessage()));
        }
    }
}
