/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.artemis.extension.ClientConnections;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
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
        // A login precedes its session. In the other order, a client that logs in meanwhile would seem to be another
        // user.
        var withSessions = connectionsWithSessionsOf(secretId);
        var closed = 0;
        for (var connection : server.getRemotingService().getConnections()) {
            if (mustClose(connection, secretId, now, withSessions)) {
                ClientConnections.fail(server, connection, "credential " + secretId + " was removed or changed");
                closed++;
            }
        }
        if (closed > 0) {
            LOG.info("Closed {} connections of credential {} because it was removed or changed", closed, secretId);
        }
    }

    private boolean mustClose(
            RemotingConnection connection, String secretId, Optional<Credential> now, Set<Object> withSessions) {
        var security = CredentialSecurityManager.of(server);
        var login = ClientLogin.of(connection.getSubject());
        return (login != null && login.credential().secretId().equals(secretId))
                ? now.filter(user -> login.isStillValidFor(user, security.passwords()))
                        .filter(security::serves)
                        .isEmpty()
                : withSessions.contains(connection.getID());
    }

    /**
     * Returns the IDs of the connections that have a session of this user. A Core connection may have sessions of several
     * users but remembers only the last login.
     */
    private Set<Object> connectionsWithSessionsOf(String secretId) {
        return server.getSessions().stream()
                .filter(session -> secretId.equals(session.getUsername()))
                .map(ServerSession::getConnectionID)
                .collect(Collectors.toSet());
    }
}
