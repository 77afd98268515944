/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.netty.channel.Channel;
import io.quorummq.core.artemis.connection.handshake.LeaderRedirects;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.gateway.RedirectAddress;
import java.util.Map;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.EventHandler;
import org.apache.qpid.proton.amqp.transport.ConnectionError;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.engine.Connection;
import org.apache.qpid.proton.engine.EndpointState;

/** Sends an AMQP client that has logged in through a relay to this node. It names no scheme, so a client keeps using TLS. */
record RedirectHandler(AMQPConnectionContext connection, Channel channel) implements EventHandler {
    @Override
    public void onRemoteOpen(Connection opened) {
        var container = opened.getRemoteContainer();
        if (opened.getLocalState() == EndpointState.ACTIVE && container != null) {
            LeaderRedirects.decide(channel, container).ifPresent(address -> redirect(opened, address));
        }
    }

    private void redirect(Connection opened, RedirectAddress address) {
        releaseClientId(opened);
        var condition = new ErrorCondition(ConnectionError.REDIRECT, "Connect to the leader at " + address);
        condition.setInfo(Map.of(AmqpSupport.NETWORK_HOST, address.host(), AmqpSupport.PORT, address.port()));
        opened.setCondition(condition);
        opened.setProperties(Map.of(AmqpSupport.CONNECTION_OPEN_FAILED, true));
        opened.close();
    }

    /**
     * The client's next connection can arrive before this one has closed, and would find its ID in use. Artemis releases
     * the ID that it has validated last when the connection closes, so that becomes another one.
     */
    private void releaseClientId(Connection opened) {
        connection.getProtocolManager().getServer().removeClientConnection(opened.getRemoteContainer());
        ArtemisFields.PROTON_REMOTE_CONTAINER.set(
                opened, "redirected-" + channel.id().asLongText());
        connection.getConnectionCallback().validateConnection(opened, connection.getSASLResult());
    }
}
