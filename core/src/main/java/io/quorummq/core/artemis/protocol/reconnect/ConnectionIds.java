/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.reconnect;

import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.security.DelegatedLogin;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.ExtCapability;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.qpid.proton.amqp.Symbol;
import org.jspecify.annotations.Nullable;

/** Finds the IDs that OpenWire and AMQP clients generate for a connection and send again when they reconnect. */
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

    static Optional<String> ofOpenWire(RemotingConnection connection) {
        if (!OpenWire.PROTOCOL.equals(connection.getProtocolName()) || connection instanceof DelegatedLogin) {
            return Optional.empty();
        }
        return Optional.ofNullable(fromContext(connection, "getConnectionId")).map(Object::toString);
    }

    static boolean isOpenWireReconnect(RemotingConnection connection) {
        return Boolean.TRUE.equals(fromContext(connection, "isReconnect"));
    }

    /** Uses reflection, because this module does not depend on the OpenWire classes. */
    private static @Nullable Object fromContext(RemotingConnection connection, String getter) {
        try {
            var context = connection.getClass().getMethod("getContext").invoke(connection);
            return context.getClass().getMethod(getter).invoke(context);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read the context of an OpenWire connection", e);
        }
    }
}
