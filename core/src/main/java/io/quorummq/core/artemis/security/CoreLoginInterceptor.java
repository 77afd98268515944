/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.credential.ExternalAccount;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.ChannelImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.CreateSessionMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ReattachSessionMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ReattachSessionResponseMessage;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Handles the external logins of the core protocol, in which every session logs in separately. It holds back the request
 * for a session until its login has been verified.
 */
public record CoreLoginInterceptor(ActiveMQServer server) implements Interceptor {
    @Override
    public boolean intercept(Packet packet, RemotingConnection connection) {
        if (packet instanceof CreateSessionMessage create && connection instanceof CoreRemotingConnection core) {
            var logins = ConnectionLogins.of(connection);
            return logins == null
                    || logins.prepare(create.getUsername(), create.getPassword(), () -> receiveAgain(create, core));
        }
        if (packet instanceof ReattachSessionMessage reattach
                && connection instanceof CoreRemotingConnection core
                && isOfExternalUser(reattach.getName())) {
            // The session would outlive the login, which is renewed for its connection. The client creates a new one.
            core.getChannel(ChannelImpl.CHANNEL_ID.SESSION.id, -1).send(new ReattachSessionResponseMessage(-1, false));
            return false;
        }
        return true;
    }

    /** Passes the packet through the interceptors again, because those after this one have not seen it. */
    private static void receiveAgain(Packet packet, CoreRemotingConnection connection) {
        var bytes = packet.encode(null);
        bytes.skipBytes(Integer.BYTES);
        try {
            connection.bufferReceived(connection.getID(), bytes);
        } catch (RuntimeException e) {
            connection.getTransportConnection().forceClose();
            throw e;
        }
    }

    private boolean isOfExternalUser(String sessionName) {
        var session = server.getSessionByID(sessionName);
        return session != null
                && ExternalAccount.parse(Objects.toString(session.getUsername(), ""))
                        .isPresent();
    }
}
