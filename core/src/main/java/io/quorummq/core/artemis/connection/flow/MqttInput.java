/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.netty.channel.ChannelPipeline;
import io.quorummq.core.artemis.extension.ArtemisFields;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTProtocolHandler;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Tells flow control where an MQTT connection buffers data that was received but not yet routed. Artemis queues its
 * packets in one actor.
 */
final class MqttInput extends FramedInput {
    private final RemotingConnection connection;
    private final Object actor;

    MqttInput(RemotingConnection connection, ChannelPipeline pipeline) {
        super(pipeline);
        this.connection = connection;
        this.actor = ArtemisFields.MQTT_ACTOR.get(pipeline.get(MQTTProtocolHandler.class));
    }

    /**
     * Treats any received bytes as a sign of life. A client cannot send PINGREQ in the middle of a large packet, and
     * Artemis counts only complete packets.
     */
    @Override
    public void received(int bytes) {
        super.received(bytes);
        keepAlive();
    }

    @Override
    public void keepAlive() {
        markDataReceived(connection);
    }

    @Override
    public boolean isIdle() {
        return SessionExecutors.isIdle(actor);
    }

    /**
     * Allows rejecting only durable messages from clients without consumers. A rejection closes the connection, after
     * which the client resends messages of QoS 1 or 2, which are the durable ones.
     */
    @Override
    public boolean canReject(ServerSession session, Message message, boolean isTransacted) {
        return message.isDurable() && session.getConsumerCount() == 0;
    }
}
