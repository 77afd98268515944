/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.flow;

import io.netty.channel.ChannelPipeline;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.jspecify.annotations.Nullable;

/** The input of an MQTT connection. Artemis queues its packets in one actor. */
final class MqttInput extends FramedInput {
    private static final String HANDLER = "MQTTProtocolHandler";

    private @Nullable Object actor;

    MqttInput(ChannelPipeline pipeline) {
        super(pipeline);
        for (var handler : pipeline) {
            if (handler.getValue().getClass().getSimpleName().equals(HANDLER)) {
                actor = OptionalField.read(handler.getValue(), "mqttMessageActor");
            }
        }
    }

    @Override
    public boolean isIdle() {
        return SessionExecutors.isIdle(actor);
    }

    /** A rejection closes the connection. The client then resends a message of QoS 1 or 2, which are the durable ones. */
    @Override
    public boolean canReject(ServerSession session, Message message, boolean isTransacted) {
        return message.isDurable() && session.getConsumerCount() == 0;
    }
}
