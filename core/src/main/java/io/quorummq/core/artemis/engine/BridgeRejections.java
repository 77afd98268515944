/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.extension.EnginePart;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ActiveMQExceptionMessage;
import org.apache.activemq.artemis.core.server.cluster.Bridge;
import org.apache.activemq.artemis.core.server.cluster.impl.BridgeImpl;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBridgePlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Passes the rejection of a send to a core bridge without the connection's lock for incoming packets. The bridge closes its
 * connection then, and under that lock it would deadlock with a ping or with a stop, which take the lock last.
 */
final class BridgeRejections implements EnginePart, ActiveMQServerBridgePlugin {
    @Override
    public void afterDeployBridge(Bridge bridge) {
        if (bridge instanceof BridgeImpl core) {
            core.getServerLocator().addIncomingInterceptor(BridgeRejections::intercept);
        }
    }

    /** Returns whether Artemis is to handle the packet. Interceptors run before it takes the lock. */
    private static boolean intercept(Packet packet, RemotingConnection connection) {
        if (packet instanceof ActiveMQExceptionMessage response
                && response.getException() instanceof ActiveMQAddressFullException) {
            ((CoreRemotingConnection) connection)
                    .getChannel(packet.getChannelID(), -1)
                    .handlePacket(packet);
            return false;
        }
        return true;
    }
}
