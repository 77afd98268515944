/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.connection.flow.ConnectionDrain;
import io.quorummq.core.artemis.feature.consumer.ClientCloser;
import io.quorummq.core.thread.BackgroundTasks;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConnectionPlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Ends the sessions of a core connection as soon as its socket has closed. For a client with a confirmation window,
 * Artemis keeps them until the connection's time to live ends, although they can no longer be reattached.
 */
public record LostConnectionCloser(ActiveMQServer server) implements ActiveMQServerConnectionPlugin {
    @Override
    public void afterCreateConnection(RemotingConnection connection) {
        if (connection instanceof CoreRemotingConnection
                && connection.getTransportConnection() instanceof NettyConnection netty) {
            var _ = netty.getChannel().closeFuture().addListener(closed -> {
                if (connection.isSupportReconnect()
                        && !connection.isDestroyed()
                        && server.isActive()
                        && !ConnectionDrain.endsWithEngine(connection)) {
                    BackgroundTasks.logFailure(
                            new ClientCloser(server).closeConnection(connection, "the connection was lost"),
                            "closing the sessions of " + connection.getRemoteAddress());
                }
            });
        }
    }
}
