/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.stomp;

import io.netty.buffer.ByteBufUtil;
import io.quorummq.core.artemis.message.AddedFields;
import io.quorummq.core.artemis.message.convert.ContentTypes;
import io.quorummq.core.artemis.message.convert.InternalProperties;
import io.quorummq.core.artemis.message.convert.PreparedMessage;
import io.quorummq.core.artemis.storage.message.MessageBody;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.buffers.impl.ChannelBufferWrapper;
import org.apache.activemq.artemis.core.protocol.stomp.Stomp;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.protocol.stomp.StompFrame;
import org.apache.activemq.artemis.core.protocol.stomp.StompSubscription;
import org.apache.activemq.artemis.core.protocol.stomp.StompUtils;
import org.apache.activemq.artemis.core.protocol.stomp.StompVersions;
import org.apache.activemq.artemis.core.protocol.stomp.v10.StompFrameV10;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.utils.DataConstants;

/**
 * Builds MESSAGE frames. Artemis reads every body that is not bytes as text, and skips a message for which that fails; the next
 * cumulative acknowledgement would then delete it.
 */
record StompMessageFrameFactory(StompConnection connection, StompDestinations destinations) {
    private static final String PREFIX = "quorummq-stomp-prefix";
    private static final String DESTINATION = "quorummq-stomp-destination";

    /** The prefix of a byte array's {@code toString} result, which Artemis would put into a header. */
    private static final String BYTE_ARRAY = "[B@";

    /**
     * Sets the prefix of the destination header in the consumer's messages, regardless of the protocol that sent them.
     */
    static void setPrefix(ServerConsumer consumer, String prefix) {
        consumer.addAttachment(PREFIX, prefix);
    }

    /** Sets the whole destination header in the consumer's messages. */
    static void setDestination(ServerConsumer consumer, String destination) {
        consumer.addAttachment(DESTINATION, destination);
    }

    /**
     * Returns whether the client acknowledges a message by its {@code ack} header instead of its {@code message-id}.
     */
    static boolean hasAckHeader(StompConnection connection) {
        return connection.getVersion().equals(StompVersions.V1_2.toString());
    }

    StompFrame create(
            ICoreMessage message, StompSubscription subscription, ServerConsumer consumer, int deliveryCount) {
        var frame = connection.getFrameHandler().createStompFrame(Stomp.Responses.MESSAGE);
        var id = StompAckHandler.idOf(consumer, message);
        frame.addHeader(Stomp.Headers.Message.SUBSCRIPTION, subscription.getID());
        setBody(frame, message);
        frame.addHeader(Stomp.Headers.Message.MESSAGE_ID, id);
        if (hasAckHeader(connection) && !subscription.getAck().equals(Stomp.Headers.Subscribe.AckModeValues.AUTO)) {
            frame.addHeader(Stomp.Headers.Message.ACK, id);
        }
        if (consumer.getAttachment(PREFIX) instanceof String prefix) {
            frame.addHeader(Stomp.Headers.Message.DESTINATION, prefix + message.getAddress());
        } else if (consumer.getAttachment(DESTINATION) instanceof String destination) {
            frame.addHeader(Stomp.Headers.Message.DESTINATION, destination);
        }
        var collector = new StompFrame(Stomp.Responses.MESSAGE) {
            @Override
            public void addHeader(String name, String value) {
                if (!frame.hasHeader(name)
                        && !name.startsWith(InternalProperties.PREFIX)
                        && !AddedFields.actsOnSend(name, message)
                        && !name.equals(Stomp.Headers.CONTENT_LENGTH)
                        && !(name.equals(AMQPMessageSupport.JMS_AMQP_CONTENT_TYPE)
                                && message.containsProperty(Message.HDR_CONTENT_TYPE))) {
                    addIfEncodable(frame, name, headerValue(message, name, value));
                }
            }
        };
        // Artemis reads these two headers from a SEND frame, but does not write them for every message.
        var contentType = ContentTypes.of(message);
        if (contentType != null) {
            collector.addHeader(Stomp.Headers.CONTENT_TYPE, contentType);
        }
        if (message.getGroupID() != null) {
            collector.addHeader(MessageUtil.JMSXGROUPID, message.getGroupID().toString());
        }
        StompUtils.copyStandardHeadersFromMessageToFrame(message, collector, deliveryCount);
        return message instanceof PreparedMessage prepared ? withBody(frame, prepared) : frame;
    }

    /** Returns a frame that is already encoded, because Artemis would copy the body into one array. */
    private static StompFrame withBody(StompFrame head, PreparedMessage message) {
        byte[] empty;
        try {
            empty = ByteBufUtil.getBytes(head.toActiveMQBuffer().byteBuf());
        } catch (Exception e) {
            throw new IllegalStateException("Failed to encode the headers of message " + message.getMessageID(), e);
        }
        return new StompFrame(head.getCommand(), head.getHeadersMap(), null) {
            {
                var start = Arrays.copyOf(empty, empty.length - END_OF_FRAME.length);
                buffer = new ChannelBufferWrapper(message.bodyBetween(start, END_OF_FRAME));
                size = buffer.writerIndex();
            }

            @Override
            public byte[] getBodyAsBytes() {
                if (bytesBody == null) {
                    bytesBody = message.bodyAsArray();
                }
                return bytesBody;
            }

            @Override
            public String getBody() {
                return new String(getBodyAsBytes(), StandardCharsets.UTF_8);
            }
        };
    }

    /**
     * Adds a header unless it would corrupt the frame. STOMP has no escape for NUL, and version 1.0 has none at all, so
     * a line break in a property would start another header.
     */
    private void addIfEncodable(StompFrame frame, String name, String value) {
        var hasEscapes = !connection.getVersion().equals(StompVersions.V1_0.toString());
        if (isEncodable(name, hasEscapes) && isEncodable(value, hasEscapes) && (hasEscapes || name.indexOf(':') < 0)) {
            frame.addHeader(name, value);
        }
    }

    private static boolean isEncodable(String text, boolean hasEscapes) {
        return text.indexOf(0) < 0 && (hasEscapes || (text.indexOf('\n') < 0 && text.indexOf('\r') < 0));
    }

    private String headerValue(Message message, String name, String text) {
        if (name.equals(Stomp.Headers.Message.REPLY_TO)) {
            return destinations.replyTo(text);
        }
        if (!text.startsWith(BYTE_ARRAY)) {
            return text;
        }
        var value = name.equals(Stomp.Headers.Message.CORRELATION_ID)
                ? message.getCorrelationID()
                : message.getObjectProperty(name);
        return value instanceof byte[] bytes ? Base64.getEncoder().encodeToString(bytes) : text;
    }

    private static void setBody(StompFrame frame, ICoreMessage message) {
        if (message instanceof PreparedMessage prepared) {
            // In version 1.0, the length marks a body as bytes.
            var isJson = message.getType() == Message.MAP_TYPE || message.getType() == Message.STREAM_TYPE;
            if (!(frame instanceof StompFrameV10) || !(isJson || isOneString(prepared.getDataBuffer()))) {
                frame.addHeader(Stomp.Headers.CONTENT_LENGTH, Integer.toString(prepared.bodyBytes()));
            }
            return;
        }
        switch (message.getType()) {
            case Message.TEXT_TYPE, Message.MAP_TYPE, Message.STREAM_TYPE, Message.OBJECT_TYPE -> {
                var body = MessageBody.of(message);
                if (body.isBase64()) {
                    setBytes(frame, Base64.getDecoder().decode(body.text()));
                } else {
                    frame.setBody(body.text());
                }
            }
            default -> {
                var body = message.getDataBuffer();
                if (message.getType() != Message.BYTES_TYPE && isOneString(body)) {
                    frame.setBody(body.readNullableSimpleString().toString());
                } else {
                    var bytes = new byte[body.readableBytes()];
                    body.readBytes(bytes);
                    setBytes(frame, bytes);
                }
            }
        }
    }

    /**
     * Returns whether the body is a single string. Clients of Artemis' Core API send text in this form without a
     * message type.
     */
    private static boolean isOneString(ActiveMQBuffer body) {
        var length = body.readableBytes() - Byte.BYTES - Integer.BYTES;
        return length >= 0
                && body.getByte(body.readerIndex()) == DataConstants.NOT_NULL
                && body.getInt(body.readerIndex() + Byte.BYTES) == length;
    }

    private static void setBytes(StompFrame frame, byte[] bytes) {
        frame.addHeader(Stomp.Headers.CONTENT_LENGTH, Integer.toString(bytes.length));
        frame.setByteBody(bytes);
    }
}
