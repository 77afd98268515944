/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.time.Duration;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTReasonCodes;
import org.apache.activemq.artemis.reader.MessageUtil;

/**
 * The message that is published for an MQTT client whose connection ends without DISCONNECT.
 *
 * @param timeToLive the message expiry interval, or zero
 */
record MqttWill(CoreMessage message, Duration delay, Duration timeToLive) {
    /**
     * The maximum stored size of a will. It fits the largest payload and topic that MQTT allows, and keeps the session
     * within one journal record.
     */
    private static final int BYTES_MAX = 224 << 10;

    static MqttWill of(MqttConnectMessage connect, String clientId, MqttSessionAccessor artemis)
            throws PacketRejectedException {
        var payload = connect.payload();
        var topic = payload.willTopic();
        if (topic == null || topic.isEmpty() || connect.variableHeader().willQos() > 2) {
            throw new PacketRejectedException(
                    MQTTReasonCodes.MALFORMED_PACKET, "the will has no topic or an invalid QoS");
        }
        TopicFilters.checkName(topic);
        var properties = Objects.requireNonNullElse(payload.willProperties(), MqttProperties.NO_PROPERTIES);
        var qos = MqttQoS.valueOf(connect.variableHeader().willQos());
        var message = (CoreMessage) MqttPublishHandler.toMessage(
                artemis,
                topic,
                new MqttPublishMessage(
                        new MqttFixedHeader(
                                MqttMessageType.PUBLISH,
                                false,
                                qos,
                                connect.variableHeader().isWillRetain(),
                                0),
                        new MqttPublishVariableHeader(topic, 0, properties),
                        Unpooled.wrappedBuffer(payload.willMessageInBytes())));
        message.putStringProperty(MessageUtil.CONNECTION_ID_PROPERTY_NAME, clientId);
        if (message.getPersistSize() > BYTES_MAX) {
            throw new PacketRejectedException(
                    MQTTReasonCodes.PACKET_TOO_LARGE,
                    "the will takes " + message.getPersistSize() + " bytes when stored; the limit is " + BYTES_MAX);
        }
        return new MqttWill(
                message,
                MqttPacketFields.interval(properties, MqttPropertyType.WILL_DELAY_INTERVAL)
                        .orElse(Duration.ZERO),
                MqttPacketFields.interval(properties, MqttPropertyType.PUBLICATION_EXPIRY_INTERVAL)
                        .orElse(Duration.ZERO));
    }

    /** Returns a copy of the message for publication at the given time. */
    Message publishedAt(long now, long messageId) {
        return message.copy(messageId)
                .setTimestamp(now)
                .setExpiration(timeToLive.isZero() ? 0 : now + timeToLive.toMillis());
    }
}
