/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQDisconnectedException;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clients of all protocols that are connected to a broker now. */
public final class OpenConnections {
    private static final Logger LOG = LoggerFactory.getLogger(OpenConnections.class);

    private final ActiveMQServer server;
    private final Credentials credentials;

    public OpenConnections(ActiveMQServer server, Credentials credentials) {
        this.server = server;
        this.credentials = credentials;
    }

    /**
     * Ends every connection that could not be made again by what this id is now: consumers are asked for their permission once. Their
     * unacknowledged messages become visible again.
     */
    public void closeThoseOf(String secretId) {
        var now = credentials.find(secretId);
        var closed = 0;
        for (var connection : server.getRemotingService().getConnections()) {
            if (isToEnd(connection, secretId, now)) {
                server.getRemotingService().removeConnection(connection.getID());
                connection.fail(
                        new ActiveMQDisconnectedException("credential " + secretId + " was removed or changed"));
                closed++;
            }
        }
        if (closed > 0) {
            LOG.info("Closed {} connections of credential {} because it was removed or changed", closed, secretId);
        }
    }

    private boolean isToEnd(RemotingConnection connection, String secretId, Optional<Credential> now) {
        var login = Login.of(connection.getSubject());
        return (login != null && login.credential().secretId().equals(secretId))
                ? now.filter(login::isGoodFor).isEmpty()
                : hasSessionOf(secretId, connection);
    }

    /** A core connection may have sessions of several users, and keeps the last login alone. */
    private boolean hasSessionOf(String secretId, RemotingConnection connection) {
        return server.getSessions(String.valueOf(connection.getID())).stream()
                .anyMatch(session -> secretId.equals(session.getUsername()));
    }
}
