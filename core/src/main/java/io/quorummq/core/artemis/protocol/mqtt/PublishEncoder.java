/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.quorummq.core.artemis.message.convert.MqttFields;
import io.quorummq.core.artemis.message.convert.PreparedMessage;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.protocol.mqtt.SubscriptionItem;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Turns messages into the PUBLISH packets of one connection, without packet ids. The class is not thread-safe. */
final class PublishEncoder {
    /** Each alias keeps its topic in memory, and a client may allow 65,535 of them. */
    private static final int ALIASES_MAX = 256;

    private final MqttSessionAccessor artemis;
    private final InstantSource systemClock;
    private final Map<String, Integer> aliases = new HashMap<>();

    PublishEncoder(MqttSessionAccessor artemis, InstantSource systemClock) {
        this.systemClock = systemClock;
        this.artemis = artemis;
    }

    /**
     * Returns the packet, or null if it exceeds the client's maximum packet size.
     *
     * @param earlierQos the QoS of the unfinished exchange that the packet repeats, if any
     * @param expiration the time at which the message expires, or 0
     */
    @Nullable
    MqttPublishMessage encode(
            ICoreMessage message,
            SubscriptionItem subscription,
            @Nullable MqttQoS earlierQos,
            boolean isRedelivery,
            long expiration) {
        var option = subscription.getSubscription().option();
        var qos = earlierQos != null
                ? earlierQos
                : MqttQoS.valueOf(Math.min(option.qos().value(), qosOf(message)));
        var isRetained = message.containsProperty(MQTTUtil.MQTT_MESSAGE_RETAIN_INITIAL_DISTRIBUTION_KEY)
                || (option.isRetainAsPublished() && message.getBooleanProperty(MQTTUtil.MQTT_MESSAGE_RETAIN_KEY));
        var topic = artemis.slashes().toClient(DoubleColons.unescape(topicOf(message, subscription)));
        var properties = artemis.isMqtt5() ? propertiesOf(message, subscription.getId(), expiration) : null;
        var payload = payloadOf(message);
        var packet = new MqttPublishMessage(
                new MqttFixedHeader(
                        MqttMessageType.PUBLISH,
                        isRedelivery && qos != MqttQoS.AT_MOST_ONCE,
                        qos,
                        isRetained,
                        payload.readableBytes()),
                new MqttPublishVariableHeader(topic, 0, properties),
                payload);
        if (!artemis.isMqtt5()) {
            return packet;
        }
        try {
            packet = withAlias(MqttMetadata.addTo(packet, message, artemis));
        } catch (RuntimeException e) {
            payload.release();
            throw e;
        }
        if (PacketSize.fits(packet, artemis)) {
            return packet;
        }
        packet.release();
        return null;
    }

    /** Returns the packet with the alias of its topic, unless none is free or the packet would be too large. */
    private MqttPublishMessage withAlias(MqttPublishMessage packet) {
        var header = packet.variableHeader();
        var alias = aliasFor(header.topicName());
        if (alias == 0) {
            return packet;
        }
        var properties = new MqttProperties();
        header.properties().listAll().forEach(properties::add);
        addInteger(MqttPropertyType.TOPIC_ALIAS, alias, properties);
        var name = aliases.containsKey(header.topicName()) ? "" : header.topicName();
        var aliased = new MqttPublishMessage(
                packet.fixedHeader(), new MqttPublishVariableHeader(name, 0, properties), packet.payload());
        if (!PacketSize.fits(aliased, artemis)) {
            return packet;
        }
        aliases.put(header.topicName(), alias);
        return aliased;
    }

    /**
     * A filter without wildcards matches only itself. The address is less reliable, because releases before 0.4.0 have replaced
     * some with the AMQP field {@code to}, which can be any text. A subscriber to {@code address::queue} expects that topic,
     * which its stored filter lacks.
     */
    private String topicOf(Message message, SubscriptionItem subscription) {
        var filter = MQTTUtil.decomposeSharedSubscriptionTopicFilter(
                        subscription.getSubscription().topicFilter())
                .getB();
        var wildcards = artemis.session().getWildcardConfiguration();
        var wasPublishedToQueue =
                CompositeAddress.isFullyQualified(message.getAddress()) && MqttFields.isFromMqtt(message);
        if (!wasPublishedToQueue && !wildcards.isWild(MQTTUtil.getCoreAddressFromMqttTopic(filter, wildcards))) {
            return filter;
        }
        var topic = TopicFilters.topicOf(Objects.toString(message.getAddress(), ""), wildcards);
        // A client closes its connection if a topic is empty or has one of these characters.
        return topic.isEmpty() ? "_" : topic.replace('+', '_').replace('#', '_').replace('\0', '_');
    }

    /** A message from another protocol gets the QoS of the subscription. */
    static int qosOf(Message message) {
        return message.containsProperty(MQTTUtil.MQTT_QOS_LEVEL_KEY)
                ? message.getIntProperty(MQTTUtil.MQTT_QOS_LEVEL_KEY)
                : MqttQoS.EXACTLY_ONCE.value();
    }

    /** Returns the topic's alias, or the next free one, or 0 if none is free. */
    private int aliasFor(String topic) {
        var allowed = artemis.state().getClientTopicAliasMaximum();
        var isFree = allowed != null && aliases.size() < Math.min(allowed, ALIASES_MAX);
        return aliases.getOrDefault(topic, isFree ? aliases.size() + 1 : 0);
    }

    private static ByteBuf payloadOf(ICoreMessage message) {
        if (message instanceof PreparedMessage prepared) {
            return prepared.bodyBetween(new byte[0], new byte[0]);
        }
        var body = message.getDataBuffer();
        if (message.getType() != Message.TEXT_TYPE) {
            return ByteBufAllocator.DEFAULT.directBuffer(body.readableBytes()).writeBytes(body.byteBuf());
        }
        var text = Objects.<CharSequence>requireNonNullElse(body.readNullableSimpleString(), "");
        var size = ByteBufUtil.utf8Bytes(text);
        var payload = ByteBufAllocator.DEFAULT.directBuffer(size);
        ByteBufUtil.reserveAndWriteUtf8(payload, text, size);
        return payload;
    }

    private MqttProperties propertiesOf(Message message, @Nullable Integer subscriptionId, long expiration) {
        var properties = new MqttProperties();
        if (message.getObjectProperty(MQTTUtil.MQTT_PAYLOAD_FORMAT_INDICATOR_KEY) instanceof Number format
                && (format.intValue() == 0 || format.intValue() == 1)) {
            addInteger(MqttPropertyType.PAYLOAD_FORMAT_INDICATOR, format.intValue(), properties);
        }
        addString(MqttPropertyType.CONTENT_TYPE, message.getStringProperty(MQTTUtil.MQTT_CONTENT_TYPE_KEY), properties);
        var responseTopic = message.getStringProperty(MQTTUtil.MQTT_RESPONSE_TOPIC_KEY);
        if (responseTopic != null) {
            addString(
                    MqttPropertyType.RESPONSE_TOPIC,
                    artemis.slashes().toClient(DoubleColons.unescape(responseTopic)),
                    properties);
        }
        if (message.getObjectProperty(MQTTUtil.MQTT_CORRELATION_DATA_KEY) instanceof byte[] data
                && data.length <= MQTTUtil.TWO_BYTE_INT_MAX) {
            properties.add(new MqttProperties.BinaryProperty(MqttPropertyType.CORRELATION_DATA.value(), data));
        }
        MqttFields.orderedUserProperties(message).stream()
                .filter(pair -> isEncodable(pair.getKey()) && isEncodable(pair.getValue()))
                .forEach(pair -> properties.add(new MqttProperties.UserProperty(pair.getKey(), pair.getValue())));
        // Each matching subscription has its own copy of the message.
        if (subscriptionId != null) {
            addInteger(MqttPropertyType.SUBSCRIPTION_IDENTIFIER, subscriptionId, properties);
        }
        if (expiration != 0) {
            // The interval is unsigned.
            var seconds = Math.round((expiration - systemClock.millis()) / 1000.0);
            var interval = (int) Math.clamp(seconds, 0, MQTTUtil.FOUR_BYTE_INT_MAX);
            addInteger(MqttPropertyType.PUBLICATION_EXPIRY_INTERVAL, interval, properties);
        }
        return properties;
    }

    /** A producer of another protocol can set the properties that hold MQTT's fields to values that would corrupt the packet. */
    private static boolean isEncodable(String text) {
        return ByteBufUtil.utf8Bytes(text) <= MQTTUtil.TWO_BYTE_INT_MAX && text.indexOf(0) < 0;
    }

    private static void addInteger(MqttPropertyType type, int value, MqttProperties to) {
        to.add(new MqttProperties.IntegerProperty(type.value(), value));
    }

    private static void addString(MqttPropertyType type, @Nullable String value, MqttProperties to) {
        if (value != null && isEncodable(value)) {
            to.add(new MqttProperties.StringProperty(type.value(), value));
        }
    }
}
