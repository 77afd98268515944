/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.artemis.extension.ClientConnections;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import java.util.Optional;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes the open client connections of any protocol whose credential was removed or changed. */
public final class RevokedConnectionCloser {
    private static final Logger LOG = LoggerFactory.getLogger(RevokedConnectionCloser.class);

    private final ActiveMQServer server;
    private final Credentials credentials;

    public RevokedConnectionCloser(ActiveMQServer server, Credentials credentials) {
        this.server = server;
        this.credentials = credentials;
    }

    /**
     * Closes every connection of this credential that would not be granted the same access on this shard now. This is necessary
     * because a consumer's permission is checked only once. The unacknowledged messages of these connections become
     * visible again.
     */
    public void closeConnectionsOf(String secretId) {
        var now = credentials.find(secretId);
        var closed = 0;
        for (var connection : server.getRemotingService().getConnections()) {
            if (mustClose(connection, secretId, now)) {
                ClientConnections.fail(server, connection, "credential " + secretId + " was removed or changed");
                closed++;
            }
        }
        if (closed > 0) {
            LOG.info("Closed {} connections of credential {} because it was removed or changed", closed, secretId);
        }
    }

    private boolean mustClose(RemotingConnection connection, String secretId, Optional<Credential> now) {
        var login = ClientLogin.of(connection.getSubject());
        return (login != null && login.credential().secretId().equals(secretId))
                ? now.filter(login::isStillValidFor)
                        .filter(CredentialSecurityManager.of(server)::serves)
                        .isEmpty()
                : hasSessionOf(secretId, connection);
    }

    /**
     * Returns whether the connection has a session of this user. A Core connection may have sessions of several users
     * but remembers only the last login.
     */
    private boolean hasSessionOf(String secretId, RemotingConnection connection) {
        return server.getSessions(String.valueOf(connection.getID())).stream()
                .anyMatch(session -> secretId.equals(session.getUsername()));
    }
}
