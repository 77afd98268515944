/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.quorummq.core.artemis.message.convert.MqttFields;
import io.quorummq.core.artemis.storage.message.MessageMetadataReader;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.MessageSize;
import io.quorummq.core.message.ReplyTo;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTVersion;

/** Translates between the properties of MQTT 5 packets and the metadata of other protocols. */
final class MqttMetadata {
    private static final List<String> TRACE_CONTEXT = List.of(MessageMetadata.TRACEPARENT, MessageMetadata.TRACESTATE);

    private MqttMetadata() {}

    /** Copies the trace context of a published message to the properties in which other protocols expect it. */
    static void exposeTraceContext(Message published) {
        var userProperties = MqttFields.userProperties(published);
        for (var name : TRACE_CONTEXT) {
            var value = userProperties.get(name);
            if (value != null) {
                published.putStringProperty(name, value);
            }
        }
    }

    /**
     * Returns the packet with the metadata of a message from another protocol. The metadata is left out if the client's
     * maximum packet size has no room for it, because the message would otherwise be discarded.
     */
    static MqttPublishMessage addTo(MqttPublishMessage packet, Message message, MqttSessionAccessor artemis) {
        var session = artemis.session();
        if (session.getVersion() != MQTTVersion.MQTT_5 || MqttFields.isFromMqtt(message)) {
            return packet;
        }
        var metadata = MessageMetadataReader.readFields(message);
        if (metadata.isEmpty()) {
            return packet;
        }
        var header = packet.variableHeader();
        var properties = new MqttProperties();
        header.properties().listAll().forEach(properties::add);
        addFields(metadata, message, artemis, properties);
        addUserProperties(metadata, properties);
        var extended = new MqttPublishMessage(
                packet.fixedHeader(),
                new MqttPublishVariableHeader(header.topicName(), header.packetId(), properties),
                packet.payload());
        return PacketSize.fits(extended, artemis) ? extended : packet;
    }

    private static void addFields(
            MessageMetadata metadata, Message message, MqttSessionAccessor artemis, MqttProperties to) {
        metadata.contentType().ifPresent(type -> addString(MqttPropertyType.CONTENT_TYPE, type, to));
        metadata.replyTo()
                .filter(ReplyTo::isTopic)
                .map(topic ->
                        TopicFilters.topicOf(topic.address(), artemis.session().getWildcardConfiguration()))
                .map(artemis.slashes()::toClient)
                .filter(topic -> topic.indexOf(MQTTUtil.HASH) < 0 && topic.indexOf(MQTTUtil.PLUS) < 0)
                .ifPresent(topic -> addString(MqttPropertyType.RESPONSE_TOPIC, DoubleColons.unescape(topic), to));
        var type = MqttPropertyType.CORRELATION_DATA.value();
        metadata.correlationId()
                .map(id -> message.getCorrelationID() instanceof byte[] bytes
                        ? bytes
                        : id.getBytes(StandardCharsets.UTF_8))
                .filter(data -> data.length <= MQTTUtil.TWO_BYTE_INT_MAX && to.getProperty(type) == null)
                .ifPresent(data -> to.add(new MqttProperties.BinaryProperty(type, data)));
    }

    private static void addString(MqttPropertyType type, String value, MqttProperties to) {
        if (isValid(value) && to.getProperty(type.value()) == null) {
            to.add(new MqttProperties.StringProperty(type.value(), value));
        }
    }

    private static void addUserProperties(MessageMetadata metadata, MqttProperties to) {
        if (to.getProperty(MqttPropertyType.USER_PROPERTY.value()) != null) {
            return;
        }
        var texts = new LinkedHashMap<String, String>();
        metadata.traceparent().ifPresent(value -> texts.put(MessageMetadata.TRACEPARENT, value));
        metadata.tracestate().ifPresent(value -> texts.put(MessageMetadata.TRACESTATE, value));
        metadata.properties().forEach((name, value) -> texts.put(name, value.text()));
        texts.forEach((name, value) -> {
            if (isValid(name) && isValid(value)) {
                to.add(new MqttProperties.UserProperty(name, value));
            }
        });
    }

    /** Returns whether the text is a valid MQTT string. A client may close its connection if it gets another one. */
    private static boolean isValid(String text) {
        return MessageSize.ofText(text) <= MQTTUtil.TWO_BYTE_INT_MAX
                && text.codePoints().noneMatch(c -> switch (Character.getType(c)) {
                    case Character.CONTROL, Character.SURROGATE -> true;
                    default -> (c >= 0xFDD0 && c <= 0xFDEF) || (c & 0xFFFE) == 0xFFFE; // Unicode's noncharacters
                });
    }
}
