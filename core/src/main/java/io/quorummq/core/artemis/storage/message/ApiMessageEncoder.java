/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.quorummq.core.artemis.message.convert.InternalProperties;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.ReplyTo;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.OffsetClock;
import io.quorummq.core.topic.PublishedMessage;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageIdHelper;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPIllegalStateException;
import org.apache.activemq.artemis.protocol.amqp.util.NettyWritable;
import org.apache.activemq.artemis.protocol.amqp.util.TLSEncode;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnsignedByte;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.apache.qpid.proton.amqp.messaging.ApplicationProperties;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.apache.qpid.proton.amqp.messaging.MessageAnnotations;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.apache.qpid.proton.amqp.messaging.Section;
import org.apache.qpid.proton.codec.EncodingCodes;
import org.apache.qpid.proton.codec.WritableBuffer;

/**
 * Creates the stored form of the messages that API callers send. That form is an AMQP message as a JMS client would
 * send it, because AMQP text is half the size of core text and every other protocol has a conversion from AMQP.
 *
 * @param clock the cluster clock
 * @param owners returns the tenant that owns an address
 */
@SuppressWarnings("JavaUtilDate") // proton-j requires java.util.Date.
public record ApiMessageEncoder(ActiveMQServer server, InstantSource clock, Function<String, TenantName> owners) {
    private static final byte[] DATA_SECTION = {
        EncodingCodes.DESCRIBED_TYPE_INDICATOR, EncodingCodes.SMALLULONG, 0x75, EncodingCodes.VBIN32
    };
    private static final byte[] TEXT_SECTION = {
        EncodingCodes.DESCRIBED_TYPE_INDICATOR, EncodingCodes.SMALLULONG, 0x77, EncodingCodes.STR32
    };

    /** Encodes a message for the queue at this address. Receivers see it under the id {@code shown}. */
    public Message forQueue(NewMessage message, long id, MessageId shown, SimpleString address) {
        return encode(message, id, shown, address, Map.of()).setRoutingType(RoutingType.ANYCAST);
    }

    /**
     * Encodes a message for the topic at this address.
     *
     * @param labels the properties that hold the message's tags and routing key
     */
    public Message forTopic(
            PublishedMessage message, long id, MessageId shown, SimpleString address, Map<String, Object> labels) {
        return encode(message.content(), id, shown, address, labels).setRoutingType(RoutingType.MULTICAST);
    }

    private Message encode(
            NewMessage message, long id, MessageId shown, SimpleString address, Map<String, Object> labels) {
        var now = clock.millis();
        var header = new Header();
        header.setDurable(true);
        var head = new Properties();
        head.setMessageId(UnsignedLong.valueOf(shown.value()));
        head.setCreationTime(new Date(now));
        var annotations = new HashMap<Symbol, Object>();
        annotations.put(
                AMQPMessageSupport.JMS_MSG_TYPE,
                message.isBase64() ? AMQPMessageSupport.JMS_BYTES_MESSAGE : AMQPMessageSupport.JMS_TEXT_MESSAGE);
        if (!message.delay().isZero()) {
            annotations.put(
                    AMQPMessageSupport.SCHEDULED_DELIVERY_TIME,
                    now + message.delay().toMillis());
        }
        if (server.getAddressSettingsRepository().getMatch(address.toString()).isEnableIngressTimestamp()) {
            annotations.put(AMQPMessageSupport.INGRESS_TIME_MSG_ANNOTATION, now);
        }
        var properties = labels;
        var metadata = message.metadata();
        if (!metadata.isEmpty()) {
            setFields(metadata, header, head, now);
            metadata.replyTo().ifPresent(replyTo -> setReplyTo(replyTo, head, annotations));
            metadata.annotation().ifPresent(text -> annotations.put(InternalProperties.SQS_ANNOTATION, text));
            properties = properties(metadata, labels);
        }
        var sections = new ArrayList<Section>(List.of(header, new MessageAnnotations(annotations), head));
        if (!properties.isEmpty()) {
            sections.add(new ApplicationProperties(properties));
        }
        var encoded = new AMQPStandardMessage(0, bytesOf(sections, message), null);
        encoded.setMessageID(id);
        if (shown.value() != id) {
            MessageMapper.setVisibleId(encoded, id, shown);
        }
        if (!message.sender().isEmpty()) {
            MessageIds.noteSender(encoded, message.sender());
        }
        return encoded.setAddress(address);
    }

    /** Appends the body as bytes, because Proton would encode a text one character at a time, and copy it twice. */
    private static byte[] bytesOf(List<Section> head, NewMessage message) {
        var isBinary = message.isBase64();
        var body = isBinary
                ? Base64.getDecoder().decode(message.body())
                : message.body().getBytes(UTF_8);
        var start = Unpooled.buffer();
        var encoder = TLSEncode.getEncoder();
        encoder.setByteBuffer(new NettyWritable(start));
        try {
            head.forEach(encoder::writeObject);
        } finally {
            encoder.setByteBuffer((WritableBuffer) null);
        }
        start.writeBytes(isBinary ? DATA_SECTION : TEXT_SECTION).writeInt(body.length);
        return ByteBuffer.allocate(start.readableBytes() + body.length)
                .put(start.nioBuffer())
                .put(body)
                .array();
    }

    private void setFields(MessageMetadata metadata, Header header, Properties head, long now) {
        if (metadata.priority() != MessageMetadata.PRIORITY_DEFAULT) {
            header.setPriority(UnsignedByte.valueOf((byte) metadata.priority()));
        }
        // Only the absolute time is stored, because Artemis restarts a relative one whenever it decodes the message.
        // It compares that time with the system clock, which tests of applications do not advance.
        metadata.timeToLive()
                .ifPresent(life ->
                        head.setAbsoluteExpiryTime(new Date(now - OffsetClock.offsetMillis(clock) + life.toMillis())));
        metadata.correlationId().ifPresent(id -> head.setCorrelationId(correlationId(id)));
        metadata.type().ifPresent(head::setSubject);
        metadata.groupId().ifPresent(head::setGroupId);
        metadata.contentType().ifPresent(type -> {
            head.setContentType(Symbol.valueOf(type));
        });
    }

    /** Restores the AMQP type of an id in the notation of the AMQP JMS mapping, such as {@code ID:AMQP_UUID:…}. */
    private static Object correlationId(String text) {
        try {
            return AMQPMessageIdHelper.INSTANCE.toIdObject(text);
        } catch (ActiveMQAMQPIllegalStateException onlyResemblesTheNotation) {
            return text;
        }
    }

    /**
     * Sets the reply address and its kind. A temporary destination has no tenant prefix, and Qpid JMS would add one
     * unless the destination is marked as temporary.
     */
    private void setReplyTo(ReplyTo replyTo, Properties head, Map<Symbol, Object> annotations) {
        var owner = owners.apply(replyTo.address());
        var name = owner.nameOf(replyTo.address());
        var isOwnTemporary = isTemporary(name) && owners.apply(name).equals(owner);
        var temporary = isTemporary(replyTo.address()) ? replyTo.address() : isOwnTemporary ? name : null;
        byte kind;
        if (temporary == null) {
            kind = replyTo.isTopic() ? AMQPMessageSupport.TOPIC_TYPE : AMQPMessageSupport.QUEUE_TYPE;
        } else {
            kind = replyTo.isTopic() ? AMQPMessageSupport.TEMP_TOPIC_TYPE : AMQPMessageSupport.TEMP_QUEUE_TYPE;
        }
        head.setReplyTo(temporary == null ? replyTo.address() : temporary);
        annotations.put(AMQPMessageSupport.JMS_REPLY_TO_TYPE_MSG_ANNOTATION, kind);
    }

    private boolean isTemporary(String address) {
        var known = server.getAddressInfo(SimpleString.of(address));
        return known != null && known.isTemporary();
    }

    private static Map<String, Object> properties(MessageMetadata metadata, Map<String, Object> labels) {
        var properties = new LinkedHashMap<>(labels);
        metadata.properties().forEach((name, property) -> {
            var value = property.unwrapped();
            properties.put(name, value instanceof byte[] bytes ? new Binary(bytes) : value);
        });
        metadata.traceparent().ifPresent(value -> properties.put(MessageMetadata.TRACEPARENT, value));
        metadata.tracestate().ifPresent(value -> properties.put(MessageMetadata.TRACESTATE, value));
        return properties;
    }
}
