/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.quorummq.core.credential.Credential;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** An MQTT client that sends only the packets that a test asks for, so that it can stop at any step of an exchange. */
public final class RawMqttClient implements AutoCloseable {
    private final Socket socket;
    private final EmbeddedChannel codec = new EmbeddedChannel(MqttEncoder.INSTANCE, new MqttDecoder(100 << 20));
    private final ArrayDeque<MqttPublishMessage> early = new ArrayDeque<>();
    private final MqttConnAckMessage connAck;

    public RawMqttClient(TestEngine engine, MqttMessageBuilders.ConnectBuilder connect) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), engine.port());
        socket.setSoTimeout(30_000);
        socket.setTcpNoDelay(true);
        send(connect.build());
        connAck = (MqttConnAckMessage) read();
    }

    /** Returns a CONNECT for a session that outlives its connection by 30 days in MQTT 5, and forever in MQTT 3. */
    public static MqttMessageBuilders.ConnectBuilder persistent(MqttVersion version, String clientId) {
        return clean(version, clientId)
                .cleanSession(false)
                .properties(property(MqttPropertyType.SESSION_EXPIRY_INTERVAL, 30 * 24 * 3600));
    }

    public static MqttMessageBuilders.ConnectBuilder clean(MqttVersion version, String clientId) {
        return as(TestEngine.CREDENTIAL, MqttMessageBuilders.connect())
                .protocolVersion(version)
                .clientId(clientId)
                .keepAlive(60)
                .cleanSession(true);
    }

    public static MqttMessageBuilders.ConnectBuilder as(Credential user, MqttMessageBuilders.ConnectBuilder connect) {
        return connect.username(user.secretId()).password(user.secretKey().getBytes(UTF_8));
    }

    public static MqttProperties property(MqttPropertyType type, int value) {
        var properties = new MqttProperties();
        properties.add(new MqttProperties.IntegerProperty(type.value(), value));
        return properties;
    }

    public static MqttMessageBuilders.PublishBuilder message(String topic, int qos, String body) {
        return MqttMessageBuilders.publish()
                .topicName(topic)
                .qos(MqttQoS.valueOf(qos))
                .messageId(1)
                .payload(Unpooled.wrappedBuffer(body.getBytes(UTF_8)));
    }

    public static String body(MqttPublishMessage message) {
        return message.payload().toString(UTF_8);
    }

    public MqttConnectReturnCode returnCode() {
        return connAck.variableHeader().connectReturnCode();
    }

    public boolean isSessionPresent() {
        assertThat(returnCode()).isEqualTo(MqttConnectReturnCode.CONNECTION_ACCEPTED);
        return connAck.variableHeader().isSessionPresent();
    }

    public MqttProperties connAckProperties() {
        return connAck.variableHeader().properties();
    }

    /** Subscribes and returns the granted QoS or the reason code. */
    public int subscribe(String filter, int qos) throws IOException {
        send(MqttMessageBuilders.subscribe()
                .messageId(1)
                .addSubscription(MqttQoS.valueOf(qos), filter)
                .build());
        return ((MqttSubAckMessage) response(MqttMessageType.SUBACK))
                .payload()
                .reasonCodes()
                .get(0);
    }

    public void unsubscribe(String filter) throws IOException {
        send(MqttMessageBuilders.unsubscribe()
                .messageId(1)
                .addTopicFilter(filter)
                .build());
        response(MqttMessageType.UNSUBACK);
    }

    /** Publishes with QoS 1 and waits for PUBACK. */
    public void publish(String topic, String body) throws IOException {
        publish(message(topic, 1, body));
    }

    public void publish(MqttMessageBuilders.PublishBuilder message) throws IOException {
        send(message.build());
        response(MqttMessageType.PUBACK);
    }

    public void send(MqttMessageType type, int packetId) throws IOException {
        var qos = type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
        send(new MqttMessage(
                new MqttFixedHeader(type, false, qos, false, 0), MqttMessageIdVariableHeader.from(packetId)));
    }

    public void send(MqttMessage packet) throws IOException {
        codec.writeOutbound(packet);
        ByteBuf encoded = codec.readOutbound();
        var bytes = ByteBufUtil.getBytes(encoded);
        encoded.release();
        write(bytes);
    }

    public void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Returns the packet id of the next response, which must have this type. */
    public int expect(MqttMessageType type) throws IOException {
        return ((MqttMessageIdVariableHeader) response(type).variableHeader()).messageId();
    }

    public int reasonCode(MqttMessageType type) throws IOException {
        return Byte.toUnsignedInt(
                ((MqttPubReplyMessageVariableHeader) response(type).variableHeader()).reasonCode());
    }

    /** Returns the reason of the broker's DISCONNECT, as in {@code 0x87 text}. */
    public String disconnectReason() throws IOException {
        var header = (MqttReasonCodeAndPropertiesVariableHeader)
                response(MqttMessageType.DISCONNECT).variableHeader();
        var text = header.properties().getProperty(MqttPropertyType.REASON_STRING.value());
        return "0x%02X %s".formatted(header.reasonCode(), text == null ? "" : text.value());
    }

    private MqttMessage response(MqttMessageType type) throws IOException {
        var packet = read();
        for (; packet instanceof MqttPublishMessage message; packet = read()) {
            early.add(message);
        }
        assertThat(packet).as("%s", type).isNotNull();
        assertThat(packet.fixedHeader().messageType()).isEqualTo(type);
        return packet;
    }

    /** Returns the next message without acknowledging it. */
    public MqttPublishMessage receive() throws IOException {
        var packet = early.isEmpty() ? read() : early.remove();
        assertThat(packet).isInstanceOf(MqttPublishMessage.class);
        return (MqttPublishMessage) packet;
    }

    /** Receives and acknowledges the next message, which must have QoS 0 or 1, and returns its body. */
    public String take() throws IOException {
        var message = receive();
        if (message.fixedHeader().qosLevel() == MqttQoS.AT_LEAST_ONCE) {
            send(MqttMessageType.PUBACK, message.variableHeader().packetId());
        }
        return body(message);
    }

    /** Publishes a marker to a topic that this client has subscribed to, and takes all messages that precede it. */
    public List<String> takeAll(String topic) throws IOException {
        publish(topic, "marker");
        var bodies = new ArrayList<String>();
        for (var body = take(); !body.equals("marker"); body = take()) {
            bodies.add(body);
        }
        return bodies;
    }

    /** Returns the next packet, or null if the broker has closed the connection. */
    public MqttMessage read() throws IOException {
        var buffer = new byte[64 << 10];
        while (codec.inboundMessages().isEmpty()) {
            var count = socket.getInputStream().read(buffer);
            if (count < 0) {
                return null;
            }
            codec.writeInbound(Unpooled.copiedBuffer(buffer, 0, count));
        }
        MqttMessage packet = codec.readInbound();
        if (packet instanceof MqttPublishMessage message) {
            packet = message.replace(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(message.payload())));
            message.release();
        }
        return packet;
    }

    /** Sends DISCONNECT, and waits until the broker has processed it. */
    public void disconnect() throws IOException {
        send(MqttMessageBuilders.disconnect().build());
        socket.getInputStream().readAllBytes();
        close();
    }

    /** Drops the connection without DISCONNECT. */
    @Override
    public void close() throws IOException {
        socket.close();
    }
}
