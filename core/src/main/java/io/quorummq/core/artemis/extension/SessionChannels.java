/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import org.apache.activemq.artemis.core.protocol.core.Channel;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** Finds the channel of a core packet for an interceptor. */
public final class SessionChannels {
    private SessionChannels() {}

    /**
     * Returns the packet's channel, which has no handler if its session does not exist. Artemis creates a channel that it
     * does not find. That one is removed again, because it would stay forever, or serve a later session without confirmations.
     */
    public static Channel of(Packet packet, RemotingConnection connection) {
        var core = (CoreRemotingConnection) connection;
        var channel = core.getChannel(packet.getChannelID(), -1);
        if (channel.getHandler() == null) {
            core.removeChannel(channel.getID());
        }
        return channel;
    }
}
