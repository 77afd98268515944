/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;

/** An MQTT 5 connection that waits for the response to each packet. It runs with the jars of any release that has MQTT. */
public final class Mqtt5Connection implements AutoCloseable {
    private static final int SUBSCRIPTION_ID = MqttPropertyType.SUBSCRIPTION_IDENTIFIER.value();
    private static final int CONTENT_TYPE = MqttPropertyType.CONTENT_TYPE.value();

    private final EmbeddedChannel codec = new EmbeddedChannel(MqttEncoder.INSTANCE, new MqttDecoder());
    private final Socket socket;
    private final boolean isSessionPresent;

    /** @param expirySeconds how long the session outlives the connection */
    public Mqtt5Connection(int port, String user, String key, String clientId, int expirySeconds) throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout(30_000);
        write(MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_5)
                .clientId(clientId)
                .username(user)
                .password(key.getBytes(UTF_8))
                .properties(property(MqttPropertyType.SESSION_EXPIRY_INTERVAL.value(), expirySeconds))
                .build());
        isSessionPresent = ((MqttConnAckMessage) read()).variableHeader().isSessionPresent();
    }

    boolean isSessionPresent() {
        return isSessionPresent;
    }

    public void subscribe(String filter, int subscriptionId) throws IOException {
        write(MqttMessageBuilders.subscribe()
                .messageId(1)
                .addSubscription(MqttQoS.AT_LEAST_ONCE, filter)
                .properties(property(SUBSCRIPTION_ID, subscriptionId))
                .build());
        read();
    }

    /** Publishes with QoS 1 and the content type {@code text/plain}. */
    public void publish(String topic, String body) throws IOException {
        var properties = new MqttProperties();
        properties.add(new MqttProperties.StringProperty(CONTENT_TYPE, "text/plain"));
        write(MqttMessageBuilders.publish()
                .messageId(1)
                .topicName(topic)
                .qos(MqttQoS.AT_LEAST_ONCE)
                .properties(properties)
                .payload(Unpooled.copiedBuffer(body, UTF_8))
                .build());
        read();
    }

    /** Acknowledges the next message, and returns its topic, subscription id, content type and body. */
    String receive() throws IOException {
        var message = (MqttPublishMessage) read();
        var header = message.variableHeader();
        var text = "%s %s %s %s"
                .formatted(
                        header.topicName(),
                        header.properties().getProperty(SUBSCRIPTION_ID).value(),
                        header.properties().getProperty(CONTENT_TYPE).value(),
                        message.payload().toString(UTF_8));
        message.release();
        write(MqttMessageBuilders.pubAck().packetId(header.packetId()).build());
        return text;
    }

    private static MqttProperties property(int type, int value) {
        var properties = new MqttProperties();
        properties.add(new MqttProperties.IntegerProperty(type, value));
        return properties;
    }

    private void write(MqttMessage packet) throws IOException {
        codec.writeOutbound(packet);
        ByteBuf encoded = codec.readOutbound();
        socket.getOutputStream().write(ByteBufUtil.getBytes(encoded));
        encoded.release();
    }

    private MqttMessage read() throws IOException {
        var buffer = new byte[1024];
        while (codec.inboundMessages().isEmpty()) {
            var count = socket.getInputStream().read(buffer);
            if (count < 0) {
                throw new EOFException("the broker closed the MQTT connection");
            }
            codec.writeInbound(Unpooled.copiedBuffer(buffer, 0, count));
        }
        return codec.readInbound();
    }

    /** Sends DISCONNECT, and waits until the broker has closed the connection. */
    @Override
    public void close() throws IOException {
        try (socket) {
            write(MqttMessageBuilders.disconnect().build());
            socket.getInputStream().readAllBytes();
        }
    }
}
