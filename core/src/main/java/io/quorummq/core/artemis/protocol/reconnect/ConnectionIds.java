/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.reconnect;

import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.ExtCapability;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.qpid.proton.amqp.Symbol;

/** Finds the IDs that AMQP clients generate for a connection and send again when they reconnect. */
final class ConnectionIds {
    /** The property of the open frame in which any AMQP client can send such an ID. */
    private static final Symbol AMQP_PROPERTY = Symbol.valueOf("quorummq-connection-id");

    /** The client ID that Qpid JMS generates for each connection that has none. */
    private static final Pattern QPID_CLIENT_ID =
            Pattern.compile("ID:[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}:\\d{1,19}");

    private ConnectionIds() {}

    static Optional<String> ofAmqp(RemotingConnection connection) {
        if (!(connection instanceof ActiveMQProtonRemotingConnection amqp)) {
            return Optional.empty();
        }
        var opened = amqp.getAmqpConnection().getHandler().getConnection();
        var properties = opened.getRemoteProperties();
        if (properties != null && properties.get(AMQP_PROPERTY) instanceof String id && !id.isEmpty()) {
            return Optional.of(id);
        }
        // Without that capability, a container may have several connections.
        return Optional.ofNullable(opened.getRemoteContainer())
                .filter(id -> ExtCapability.needUniqueConnection(opened)
                        && QPID_CLIENT_ID.matcher(id).matches());
    }
}
