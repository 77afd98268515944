/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.netty.util.AttributeKey;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Reports an exceeded limit to STOMP and MQTT clients and closes their connection. Artemis would send a generic error. */
final class ErrorFrames {
    static final String STOMP = "STOMP";

    private static final int CONNACK = 0x20;
    private static final int DISCONNECT = 0xE0;
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int SERVER_UNAVAILABLE = 0x03;
    private static final int REASON_STRING = 0x1F;

    /** The channel attribute that Netty's decoder sets when it reads CONNECT. */
    private static final AttributeKey<MqttVersion> MQTT_VERSION = AttributeKey.valueOf("NETTY_CODEC_MQTT_VERSION");

    private ErrorFrames() {}

    /**
     * Returns whether the protocol is MQTT. Artemis appends the version to the protocol name of an MQTT 5 connection. The
     * connection of a management operation has no protocol.
     */
    static boolean isMqtt(@Nullable String protocol) {
        return protocol != null && protocol.startsWith("MQTT");
    }

    /** Sends the error to a STOMP or MQTT client and closes the connection. Does nothing for other protocols. */
    static void send(String protocol, Channel channel, LimitExceededException error, boolean isConnecting) {
        if (STOMP.equals(protocol) || isMqtt(protocol)) {
            var frame = STOMP.equals(protocol) ? stomp(error) : mqtt(error, isMqtt5(channel), isConnecting);
            sendLast(channel, frame);
        }
    }

    /** The pipeline only schedules its flush, which would let Artemis' own error follow this one. */
    private static void sendLast(Channel channel, byte[] frame) {
        if (channel.eventLoop().inEventLoop()) {
            var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(frame)).addListener(ChannelFutureListener.CLOSE);
            channel.unsafe().flush();
        } else {
            channel.eventLoop().execute(() -> sendLast(channel, frame));
        }
    }

    /**
     * Builds a STOMP ERROR frame. Colons are removed from the header, because STOMP versions escape them differently.
     */
    private static byte[] stomp(LimitExceededException error) {
        var text = error.reason();
        return ("ERROR\nmessage:" + text.replace(":", " -") + "\ncontent-type:text/plain\n\n" + text + "\0")
                .getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] mqtt(LimitExceededException error, boolean isMqtt5, boolean isConnecting) {
        if (!isMqtt5) {
            return isConnecting ? new byte[] {CONNACK, 2, 0, SERVER_UNAVAILABLE} : new byte[0];
        }
        var reason = error.reason().getBytes(StandardCharsets.UTF_8);
        var body = new ByteArrayOutputStream();
        if (isConnecting) {
            body.write(0); // The "session present" flag is not set.
        }
        body.write(QUOTA_EXCEEDED);
        writeLength(body, reason.length + 3);
        body.write(REASON_STRING);
        body.write(reason.length >> 8);
        body.write(reason.length);
        body.writeBytes(reason);
        var packet = new ByteArrayOutputStream();
        packet.write(isConnecting ? CONNACK : DISCONNECT);
        writeLength(packet, body.size());
        packet.writeBytes(body.toByteArray());
        return packet.toByteArray();
    }

    private static void writeLength(ByteArrayOutputStream out, int length) {
        var rest = length;
        for (; rest > 0x7F; rest >>= 7) {
            out.write((rest & 0x7F) | 0x80);
        }
        out.write(rest);
    }

    private static boolean isMqtt5(Channel channel) {
        return channel.attr(MQTT_VERSION).get() == MqttVersion.MQTT_5;
    }
}
