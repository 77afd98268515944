/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;

/** Computes the size of an MQTT 5 PUBLISH packet. Artemis leaves out the lengths of its strings. */
final class PacketSize {
    private PacketSize() {}

    /** Returns whether the packet is within the client's maximum packet size. */
    static boolean fits(MqttPublishMessage packet, MqttSessionAccessor artemis) {
        var sizeMax = Integer.toUnsignedLong(artemis.state().getClientMaxPacketSize());
        return sizeMax == 0 || of(packet) <= sizeMax;
    }

    private static long of(MqttPublishMessage packet) {
        var header = packet.variableHeader();
        long properties = 0;
        for (MqttProperties.MqttProperty<?> property : header.properties().listAll()) {
            properties += ofProperty(property);
        }
        var remaining = ofString(header.topicName())
                + (packet.fixedHeader().qosLevel() == MqttQoS.AT_MOST_ONCE ? 0 : Short.BYTES)
                + ofVariableInteger(properties)
                + properties
                + packet.payload().readableBytes();
        return 1 + ofVariableInteger(remaining) + remaining;
    }

    private static long ofProperty(MqttProperties.MqttProperty<?> property) {
        if (property instanceof MqttProperties.UserProperties pairs) {
            return pairs.value().stream()
                    .mapToLong(pair -> 1 + ofString(pair.key) + ofString(pair.value))
                    .sum();
        }
        return 1
                + switch (MqttPropertyType.valueOf(property.propertyId())) {
                    case PAYLOAD_FORMAT_INDICATOR -> 1;
                    case TOPIC_ALIAS -> Short.BYTES;
                    case PUBLICATION_EXPIRY_INTERVAL -> Integer.BYTES;
                    case SUBSCRIPTION_IDENTIFIER -> ofVariableInteger((Integer) property.value());
                    case CORRELATION_DATA -> Short.BYTES + ((byte[]) property.value()).length;
                    default -> ofString((String) property.value());
                };
    }

    private static long ofString(String text) {
        return Short.BYTES + (long) ByteBufUtil.utf8Bytes(text);
    }

    private static int ofVariableInteger(long value) {
        return value < 128 ? 1 : 1 + ofVariableInteger(value / 128);
    }
}
