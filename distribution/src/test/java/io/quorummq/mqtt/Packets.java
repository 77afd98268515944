/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import static io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType.CONTENT_TYPE;
import static io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType.CORRELATION_DATA;
import static io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType.PAYLOAD_FORMAT_INDICATOR;
import static io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType.PUBLICATION_EXPIRY_INTERVAL;
import static io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType.RECEIVE_MAXIMUM;
import static io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType.RESPONSE_TOPIC;
import static io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType.SESSION_EXPIRY_INTERVAL;
import static io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType.SUBSCRIPTION_IDENTIFIER;
import static io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType.USER_PROPERTY;
import static io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType.WILL_DELAY_INTERVAL;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption.RetainedHandlingPolicy;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.quorummq.core.credential.Credential;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** Converts between the values of a scenario and Netty's packets. The encoder omits properties for MQTT 3.1.1. */
final class Packets {
    /** After a leader change, the product waits longer than this before it publishes a will. */
    private static final int KEEP_ALIVE_SECONDS = 3600;

    private static final byte WITH_WILL = 4;

    private Packets() {}

    static MqttMessage connect(Step.Connect step, Credential login) {
        var properties = new MqttProperties();
        addUnlessZero(properties, SESSION_EXPIRY_INTERVAL, step.expiry().seconds);
        addUnlessZero(properties, RECEIVE_MAXIMUM, step.receiveMax());
        var packet = MqttMessageBuilders.connect()
                .protocolVersion(step.isMqtt5() ? MqttVersion.MQTT_5 : MqttVersion.MQTT_3_1_1)
                .clientId(step.client())
                .username(login.secretId())
                .password(login.secretKey().getBytes(UTF_8))
                .keepAlive(KEEP_ALIVE_SECONDS)
                .cleanSession(step.isCleanStart())
                .properties(properties);
        if (step.will() != null) {
            var message = step.will().message();
            var willProperties = properties(message);
            addUnlessZero(willProperties, WILL_DELAY_INTERVAL, step.will().delay().seconds);
            packet.willFlag(true)
                    .willTopic(message.topic())
                    .willMessage(payload(message))
                    .willQoS(MqttQoS.valueOf(message.qos()))
                    .willRetain(message.isRetained())
                    .willProperties(willProperties);
        }
        return packet.build();
    }

    static MqttMessage disconnect(Step.Disconnect step) {
        var properties = new MqttProperties();
        if (step.expiry() != null) {
            properties.add(new MqttProperties.IntegerProperty(SESSION_EXPIRY_INTERVAL.value(), step.expiry().seconds));
        }
        return MqttMessageBuilders.disconnect()
                .reasonCode(step.ending() == Step.Ending.DISCONNECT_WITH_WILL ? WITH_WILL : 0)
                .properties(properties)
                .build();
    }

    static MqttMessage subscribe(List<Subscription> subscriptions, int packetId) {
        var properties = new MqttProperties();
        addUnlessZero(properties, SUBSCRIPTION_IDENTIFIER, subscriptions.get(0).id());
        var packet = MqttMessageBuilders.subscribe().messageId(packetId).properties(properties);
        for (var each : subscriptions) {
            var handling = RetainedHandlingPolicy.valueOf(each.retainHandling());
            packet.addSubscription(
                    each.filter(),
                    new MqttSubscriptionOption(
                            MqttQoS.valueOf(each.qos()), each.isNoLocal(), each.keepsRetain(), handling));
        }
        return packet.build();
    }

    static MqttMessage publish(Message message, int packetId, boolean isDup) {
        return new MqttPublishMessage(
                new MqttFixedHeader(
                        MqttMessageType.PUBLISH, isDup, MqttQoS.valueOf(message.qos()), message.isRetained(), 0),
                new MqttPublishVariableHeader(message.topic(), packetId, properties(message)),
                Unpooled.wrappedBuffer(payload(message)));
    }

    static MqttMessage reply(MqttMessageType type, int packetId) {
        var qos = type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
        return new MqttMessage(
                new MqttFixedHeader(type, false, qos, false, 0), MqttMessageIdVariableHeader.from(packetId));
    }

    static byte[] payload(Message message) {
        return message.payload().getBytes(UTF_8);
    }

    static MqttProperties properties(Message message) {
        var properties = new MqttProperties();
        addUnlessZero(properties, PUBLICATION_EXPIRY_INTERVAL, message.expiry().seconds);
        if (message.hasProperties()) {
            addUnlessZero(properties, PAYLOAD_FORMAT_INDICATOR, 1);
            properties.add(new MqttProperties.StringProperty(CONTENT_TYPE.value(), "text/plain"));
            properties.add(new MqttProperties.StringProperty(RESPONSE_TOPIC.value(), message.topic() + "/reply"));
            properties.add(new MqttProperties.BinaryProperty(
                    CORRELATION_DATA.value(), new byte[] {0, -1, (byte) message.number()}));
            for (var key : List.of("z", "a", "z")) {
                properties.add(new MqttProperties.UserProperty(key, key + message.number()));
            }
        }
        return properties;
    }

    /** Describes the properties that a broker must forward unchanged. */
    static String forwarded(MqttProperties properties) {
        var text = new StringJoiner(" ");
        Stream.of(PAYLOAD_FORMAT_INDICATOR, CONTENT_TYPE, RESPONSE_TOPIC, CORRELATION_DATA, USER_PROPERTY)
                .flatMap(type -> properties.getProperties(type.value()).stream())
                .map(property -> property.value() instanceof byte[] bytes
                        ? HexFormat.of().formatHex(bytes)
                        : property instanceof MqttProperties.UserProperty user
                                ? user.value().key + "=" + user.value().value
                                : String.valueOf(property.value()))
                .forEach(text::add);
        return text.toString();
    }

    static Received received(MqttPublishMessage packet) {
        var fixed = packet.fixedHeader();
        var header = packet.variableHeader();
        var properties = header.properties();
        var ids = properties.getProperties(SUBSCRIPTION_IDENTIFIER.value()).stream()
                .map(id -> (Integer) id.value())
                .toList();
        var expiry = properties.getProperty(PUBLICATION_EXPIRY_INTERVAL.value());
        var label = packet.payload().toString(UTF_8).stripTrailing();
        return new Received(
                header.topicName(),
                label.substring(0, Math.min(label.length(), 200)),
                packet.payload().readableBytes(),
                new Received.Flags(fixed.qosLevel().value(), fixed.isRetain(), ids),
                header.packetId(),
                fixed.isDup(),
                expiry == null ? -1 : (Integer) expiry.value(),
                forwarded(properties));
    }

    private static void addUnlessZero(MqttProperties properties, MqttPropertyType type, int value) {
        if (value != 0) {
            properties.add(new MqttProperties.IntegerProperty(type.value(), value));
        }
    }
}
