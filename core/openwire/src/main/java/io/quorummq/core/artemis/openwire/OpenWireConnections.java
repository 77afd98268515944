/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.connection.flow.IncomingFlowControl;
import io.quorummq.core.artemis.message.convert.OrderlyRelease;
import io.quorummq.core.artemis.protocol.reconnect.ReconnectRegistry;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireConnection;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConnectionPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerSessionPlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.DestinationInfo;
import org.apache.activemq.command.RemoveInfo;
import org.apache.activemq.command.SessionInfo;

/** Tells the engine how an OpenWire connection begins and ends, and holds back a client until its previous connection is gone. */
record OpenWireConnections(ReconnectRegistry reconnects, IncomingFlowControl flow)
        implements ActiveMQServerConnectionPlugin, ActiveMQServerSessionPlugin, OpenWireInterceptor {
    @Override
    public void afterCreateConnection(RemotingConnection connection) {
        if (connection instanceof OpenWireConnection client) {
            var channel = OpenWireCommands.channelOf(client);
            flow.install(client, channel, new OpenWireInput(client, channel.pipeline()));
            EarlyKeepAliveFilter.install(client, channel.pipeline());
        }
    }

    @Override
    public void afterCreateSession(ServerSession session) {
        if (session.getRemotingConnection() instanceof OpenWireConnection client
                && client.getContext().getConnectionId() != null) {
            var context = client.getContext();
            reconnects.afterCreateSession(session, context.getConnectionId().toString(), context.isReconnect());
        }
    }

    @Override
    public boolean intercept(Command command, RemotingConnection connection) {
        if (command instanceof RemoveInfo removal && removal.isConnectionRemove()) {
            OrderlyRelease.onClosedByClient(connection.getTransportConnection());
        }
        var restoresState =
                command instanceof DestinationInfo || command instanceof SessionInfo || command instanceof ConsumerInfo;
        return !restoresState || reconnects.awaitPrevious(connection);
    }
}
