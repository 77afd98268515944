/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.tenant.TenantName;
import java.util.Map;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.engine.impl.ConnectionImpl;

/**
 * Prefixes the client id of an AMQP connection with the tenant name, and tells Qpid JMS to add the same prefix to queue
 * and topic names.
 */
final class TenantPrefixes {
    private TenantPrefixes() {}

    /**
     * Applies the tenant prefix. Must be called after authentication and before the response to the client's open
     * frame.
     */
    @SuppressWarnings("unchecked") // The cast matches the field's declaration in Artemis.
    static void applyTo(ActiveMQProtonRemotingConnection amqp, TenantName tenant) {
        var context = amqp.getAmqpConnection();
        var connection = (ConnectionImpl) context.getHandler().getConnection();
        ArtemisFields.PROTON_REMOTE_CONTAINER.set(connection, tenant.addressOf(connection.getRemoteContainer()));
        var properties = (Map<Symbol, Object>) ArtemisFields.AMQP_CONNECTION_PROPERTIES.get(context);
        properties.put(Symbol.valueOf("queue-prefix"), tenant.addressOf(""));
        properties.put(Symbol.valueOf("topic-prefix"), tenant.addressOf(""));
    }
}
