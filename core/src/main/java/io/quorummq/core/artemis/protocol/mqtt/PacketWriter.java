/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttPubAckMessage;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.util.ReferenceCountUtil;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.artemis.connection.flow.ConnectionDrain;
import io.quorummq.core.artemis.storage.StorageCallback;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTProtocolManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTReasonCodes;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.jspecify.annotations.Nullable;

/** Sends packets to one MQTT client in order, each only after all earlier writes for its session are durable. */
final class PacketWriter {
    private static final int REASON_CHARACTERS_MAX = 300;

    private final MqttSessionAccessor artemis;
    private final MQTTProtocolManager protocol;
    private final Channel channel;
    private volatile OperationContext writes;
    private volatile boolean acceptsReasons;

    PacketWriter(MqttSessionAccessor artemis, MQTTProtocolManager protocol) {
        this.artemis = artemis;
        this.protocol = protocol;
        this.channel = ((NettyConnection) artemis.connection().getTransportConnection()).getChannel();
        this.writes = artemis.session().getInboundContext();
    }

    void followWritesOf(OperationContext session) {
        writes = session;
        ConnectionDrain.of(channel).ifPresent(drain -> drain.followWritesOf(session));
    }

    boolean isOpen() {
        return channel.isActive();
    }

    /** Sends the packet once earlier writes are durable. If a write has failed, closes the connection instead. */
    void send(MqttMessage packet) {
        writes.executeOnCompletion(new StorageCallback(() -> sendNow(packet), (code, message) -> {
            ReferenceCountUtil.release(packet);
            close();
        }));
    }

    /** Sends PUBACK, PUBREC, PUBREL or PUBCOMP. */
    void reply(MqttMessageType type, int packetId, byte reasonCode) {
        reply(type, packetId, reasonCode, null);
    }

    /** Takes from CONNECT whether the client accepts reasons in acknowledgements, and how large a packet can be. */
    void configure(MqttProperties connect) {
        var asked = MQTTUtil.getProperty(Integer.class, connect, MqttPropertyType.REQUEST_PROBLEM_INFORMATION, 1);
        var bytesMax = MQTTUtil.getProperty(Integer.class, connect, MqttPropertyType.MAXIMUM_PACKET_SIZE, -1);
        acceptsReasons = asked != 0 && Integer.toUnsignedLong(bytesMax) > 4L * REASON_CHARACTERS_MAX;
    }

    /** Acknowledges a packet with a reason, if the client accepts one. */
    void reply(MqttMessageType type, int packetId, byte reasonCode, @Nullable String reason) {
        var qos = type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
        // Artemis gives interceptors this class for all four types.
        send(new MqttPubAckMessage(
                new MqttFixedHeader(type, false, qos, false, 0),
                artemis.isMqtt5()
                        ? new MqttPubReplyMessageVariableHeader(packetId, reasonCode, propertiesOfAck(reason))
                        : MqttMessageIdVariableHeader.from(packetId)));
    }

    /** Returns the properties of an acknowledgement, with the reason if the client accepts one. */
    MqttProperties propertiesOfAck(@Nullable String reason) {
        return reason != null && acceptsReasons ? properties(reason) : MqttProperties.NO_PROPERTIES;
    }

    /** Sends a packet immediately. Use only for packets that do not confirm a write. */
    void sendNow(MqttMessage packet) {
        if (channel.isActive() && protocol.invokeOutgoing(packet, artemis.connection()) == null) {
            MQTTUtil.logMessage(
                    artemis.state(), packet, false, artemis.session().getVersion());
            var _ = channel.writeAndFlush(packet, channel.voidPromise());
        } else {
            ReferenceCountUtil.release(packet);
        }
    }

    /** Responds to CONNECT with an MQTT 5 reason code or the closest MQTT 3 return code, and closes the connection. */
    void rejectConnect(byte reasonCode, @Nullable String reason) {
        if (reasonCode != MQTTReasonCodes.MALFORMED_PACKET) {
            sendNow(MqttMessageBuilders.connAck()
                    .returnCode(MqttConnectReturnCode.valueOf(artemis.isMqtt5() ? reasonCode : returnCode(reasonCode)))
                    .properties(properties(reason))
                    .build());
        }
        close();
    }

    private static byte returnCode(byte reasonCode) {
        return switch (reasonCode) {
            case MQTTReasonCodes.CLIENT_IDENTIFIER_NOT_VALID -> MQTTReasonCodes.IDENTIFIER_REJECTED_3;
            case MQTTReasonCodes.BAD_USER_NAME_OR_PASSWORD, MQTTReasonCodes.NOT_AUTHORIZED ->
                MQTTReasonCodes.NOT_AUTHORIZED_3;
            default -> MQTTReasonCodes.SERVER_UNAVAILABLE_3;
        };
    }

    /** Closes the connection after the pending acknowledgements have been sent and the linger time has passed. */
    void disconnect(byte reasonCode, @Nullable String reason, Duration linger) {
        afterWrites(() -> {
            sendDisconnect(reasonCode, reason);
            if (channel.isActive()) {
                BackgroundTasks.after(channel.eventLoop(), linger, this::close);
            }
        });
    }

    /** Runs the step once earlier writes are durable. If a write has failed, closes the connection instead. */
    void afterWrites(Runnable step) {
        writes.executeOnCompletion(new StorageCallback(step, (code, message) -> close()));
    }

    void disconnectNow(byte reasonCode) {
        sendDisconnect(reasonCode, null);
        close();
    }

    /** Sends DISCONNECT to an MQTT 5 client. In MQTT 3, only clients send it. */
    private void sendDisconnect(byte reasonCode, @Nullable String reason) {
        if (artemis.isMqtt5()) {
            sendNow(MqttMessageBuilders.disconnect()
                    .reasonCode(reasonCode)
                    .properties(properties(reason))
                    .build());
        }
    }

    private static MqttProperties properties(@Nullable String reason) {
        var properties = new MqttProperties();
        if (reason != null) {
            properties.add(new MqttProperties.StringProperty(
                    MqttPropertyType.REASON_STRING.value(), LineSanitizer.of(reason, REASON_CHARACTERS_MAX)));
        }
        return properties;
    }

    void close() {
        artemis.connection().getTransportConnection().forceClose();
    }
}
