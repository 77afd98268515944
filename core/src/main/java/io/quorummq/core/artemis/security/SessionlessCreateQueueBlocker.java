/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.ChannelImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Drops the Core packet with which Artemis lets anyone create a queue without a session, and therefore without logging
 * in. No client library sends this packet.
 */
public final class SessionlessCreateQueueBlocker implements Interceptor {
    @Override
    public boolean intercept(Packet packet, RemotingConnection connection) {
        return packet.getType() != PacketImpl.CREATE_QUEUE
                || packet.getChannelID() != ChannelImpl.CHANNEL_ID.SESSION.id;
    }
}
