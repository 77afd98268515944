/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.protocol.session.TenantSession;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import javax.jms.InvalidClientIDException;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireConnection;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerSessionPlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.ConnectionInfo;

/**
 * Rejects an OpenWire connection whose client ID is in use on another shard. Artemis opens the connection on a network
 * thread, so its response is held, and preceded by an error if need be. A client that reconnects is accepted, as on one shard.
 */
record OpenWireClientIdCheck(ActiveMQServer server, DeferredResponses responses)
        implements ActiveMQServerSessionPlugin {
    @Override
    public void afterCreateSession(ServerSession session) {
        if (!(session instanceof TenantSession created && created.beginsOpenWireTransactions)) {
            return;
        }
        releaseIdIfClosedMeanwhile(session.getRemotingConnection());
        if (created.remote().isPresent()) {
            check(created);
        }
    }

    /**
     * Artemis registers the client ID after this session, on the network thread. If another thread closes the connection
     * before that, the ID would stay in use until the next failover.
     */
    private void releaseIdIfClosedMeanwhile(RemotingConnection connection) {
        if (connection.getTransportConnection() instanceof NettyConnection netty) {
            netty.getChannel().eventLoop().execute(() -> {
                if (server.getRemotingService().getConnection(connection.getID()) == null) {
                    connection.destroy();
                }
            });
        }
    }

    private void check(TenantSession session) {
        var connection = session.getRemotingConnection();
        var opening = ((OpenWireConnection) connection).getState().getInfo();
        if (opening.isFailoverReconnect()) {
            return;
        }
        var checked = session.remote()
                .orElseThrow()
                .findClientId(connection.getClientID())
                .thenAccept(isTaken -> {
                    if (isTaken) {
                        reject(connection, opening);
                    }
                });
        responses.hold(server.getStorageManager().getContext(), checked);
    }

    private static void reject(RemotingConnection connection, ConnectionInfo opening) {
        OpenWireCommands.sendError(
                connection,
                opening,
                new InvalidClientIDException(
                        "Client: " + connection.getClientID() + " already connected to another shard"));
        connection.getTransportConnection().close();
    }
}
