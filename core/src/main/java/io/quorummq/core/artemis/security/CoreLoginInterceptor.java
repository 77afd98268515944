/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.CreateSessionMessage;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Handles the external logins of the core protocol, in which every session logs in separately. It holds back the request
 * for a session until its login has been verified.
 */
public final class CoreLoginInterceptor implements Interceptor {
    @Override
    public boolean intercept(Packet packet, RemotingConnection connection) {
        if (packet instanceof CreateSessionMessage create && connection instanceof CoreRemotingConnection core) {
            var logins = ConnectionLogins.of(connection);
            return logins == null
                    || logins.prepare(create.getUsername(), create.getPassword(), () -> receiveAgain(create, core));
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
}
