/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import java.time.Duration;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTReasonCodes;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;

/** Reads the fields that Netty's packet classes keep in different places, depending on the type and the MQTT version. */
final class MqttPacketFields {
    private MqttPacketFields() {}

    static int id(MqttMessage packet) {
        return ((MqttMessageIdVariableHeader) packet.variableHeader()).messageId();
    }

    /** Returns the packet's reason code, or success for MQTT 3, which has no reason codes. */
    static byte reasonCode(MqttMessage packet) {
        if (packet.variableHeader() instanceof MqttPubReplyMessageVariableHeader reply) {
            return reply.reasonCode();
        }
        return packet.variableHeader() instanceof MqttReasonCodeAndPropertiesVariableHeader header
                ? header.reasonCode()
                : MQTTReasonCodes.SUCCESS;
    }

    /** Returns the reason code that corresponds to an engine error. */
    static byte reasonCode(ActiveMQException error) {
        return switch (error.getType()) {
            case SECURITY_EXCEPTION -> MQTTReasonCodes.NOT_AUTHORIZED;
            case ADDRESS_FULL -> MQTTReasonCodes.QUOTA_EXCEEDED;
            default -> MQTTReasonCodes.IMPLEMENTATION_SPECIFIC_ERROR;
        };
    }

    /** Returns the session expiry interval that a DISCONNECT sets, if any. */
    static Optional<Duration> sessionExpiry(MqttMessage disconnect) {
        return disconnect.variableHeader() instanceof MqttReasonCodeAndPropertiesVariableHeader header
                ? interval(header.properties(), MqttPropertyType.SESSION_EXPIRY_INTERVAL)
                : Optional.empty();
    }

    /**
     * Reads an interval property, which is in unsigned seconds. The largest value, which means "never" for a session,
     * is 136 years.
     */
    static Optional<Duration> interval(MqttProperties properties, MqttPropertyType type) {
        return Optional.ofNullable(MQTTUtil.getProperty(Integer.class, properties, type))
                .map(seconds -> Duration.ofSeconds(Integer.toUnsignedLong(seconds)));
    }
}
