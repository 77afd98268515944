/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import io.quorummq.core.artemis.message.convert.BodySections;
import io.quorummq.core.artemis.message.convert.ConversionCost;
import io.quorummq.core.artemis.message.convert.JsonValueRenderer;
import io.quorummq.core.artemis.message.convert.StoredBody;
import io.quorummq.core.artemis.message.decode.AmqpText;
import io.quorummq.core.artemis.message.decode.CoreEncodingValidator;
import io.quorummq.core.memory.ConversionMemory;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.reader.MapMessageUtil;
import org.apache.activemq.artemis.reader.StreamMessageUtil;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Decimal128;
import org.apache.qpid.proton.amqp.Decimal32;
import org.apache.qpid.proton.amqp.Decimal64;
import org.apache.qpid.proton.amqp.DescribedType;
import org.apache.qpid.proton.amqp.messaging.AmqpSequence;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.apache.qpid.proton.amqp.messaging.Section;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The body of a message of any protocol, as the text that the CMQ API returns. Text is unchanged, bytes become text if
 * they are valid UTF-8 and Base64 otherwise, and maps, streams and lists become JSON. Every message yields a body,
 * however unusual its content.
 *
 * @param isStructured whether the body is a map, a list or an object rather than text or bytes
 */
public record MessageBody(String text, boolean isBase64, boolean isStructured) {
    private static final Logger LOG = LoggerFactory.getLogger(MessageBody.class);
    /** The size of the largest body that an operator sees as text, because a body can only be decoded as a whole. */
    public static final long DECODED_BYTES_MAX = 4 << 20;

    private static final MessageBody EMPTY = new MessageBody("", false);

    public MessageBody(String text, boolean isBase64) {
        this(text, isBase64, false);
    }

    /** Reads the body. A large one waits for the memory that this takes. */
    public static MessageBody of(Message message) {
        return ConversionMemory.ofThisProcess().compute(ConversionCost.ofDecoding(message), () -> read(message));
    }

    /** Returns whether the body has this text, even among bytes that are no text. A very large body is searched as it is stored. */
    public static boolean contains(Message message, String text) {
        var bytes = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        if (ConversionSizeLimit.of(message) > DECODED_BYTES_MAX) {
            var ofCore = new String(text.getBytes(StandardCharsets.UTF_16LE), StandardCharsets.ISO_8859_1);
            return StoredBody.containsAny(message, List.of(bytes, ofCore));
        }
        var body = of(message);
        return body.isBase64
                ? new String(Base64.getDecoder().decode(body.text), StandardCharsets.ISO_8859_1).contains(bytes)
                : body.text.contains(text);
    }

    private static MessageBody read(Message message) {
        try {
            return message instanceof AMQPMessage amqp ? ofSections(BodySections.of(amqp)) : ofCore(message.toCore());
        } catch (RuntimeException e) {
            LOG.debug("The body of message {} cannot be decoded and is returned as Base64", message.getMessageID(), e);
            return encoded(message);
        }
    }

    // --- AMQP --------------------------------------------------------------------------------------------------------

    private static MessageBody ofSections(List<Section> sections) {
        if (sections.isEmpty()) {
            return EMPTY;
        }
        if (sections.get(0) instanceof AmqpValue value) {
            return ofValue(value.getValue());
        }
        var bytes = new ArrayList<Binary>();
        var items = new ArrayList<Object>();
        for (var section : sections) {
            if (section instanceof Data data && data.getValue() != null) {
                bytes.add(data.getValue());
            } else if (section instanceof AmqpSequence sequence && sequence.getValue() != null) {
                List<?> values = sequence.getValue();
                items.addAll(values);
            }
        }
        return sections.get(0) instanceof AmqpSequence
                ? new MessageBody(JsonValueRenderer.of(items), false, true)
                : ofBytes(bytes);
    }

    private static MessageBody ofValue(@Nullable Object value) {
        if (value == null) {
            return EMPTY;
        }
        if (value instanceof Binary binary) {
            return ofBytes(List.of(binary));
        }
        return new MessageBody(
                isPlain(value) ? AmqpText.of(value) : JsonValueRenderer.of(value), false, !isPlain(value));
    }

    /**
     * Returns whether the value's string form represents its content. That is not the case for proton-j's decimals, for
     * example.
     */
    private static boolean isPlain(Object value) {
        return !(value instanceof Map
                || value instanceof List
                || value instanceof DescribedType
                || value instanceof Decimal32
                || value instanceof Decimal64
                || value instanceof Decimal128
                || value.getClass().isArray());
    }

    private static MessageBody ofBytes(List<Binary> parts) {
        var joined =
                ByteBuffer.allocate(parts.stream().mapToInt(Binary::getLength).sum());
        for (var part : parts) {
            joined.put(part.getArray(), part.getArrayOffset(), part.getLength());
        }
        return ofBytes(joined.array());
    }

    // --- core --------------------------------------------------------------------------------------------------------

    private static MessageBody ofCore(ICoreMessage message) {
        var buffer = StoredBody.read(message);
        if (message.getType() != Message.OBJECT_TYPE) {
            CoreEncodingValidator.checkBody(message.getType(), buffer);
        }
        return switch (message.getType()) {
            case Message.TEXT_TYPE -> ofCoreText(buffer);
            case Message.MAP_TYPE ->
                new MessageBody(
                        JsonValueRenderer.of(MapMessageUtil.readBodyMap(buffer).getMap()), false, true);
            case Message.STREAM_TYPE -> new MessageBody(JsonValueRenderer.of(items(buffer)), false, true);
            case Message.OBJECT_TYPE -> ofCoreObject(buffer);
            default -> ofBytes(remaining(buffer));
        };
    }

    private static MessageBody ofCoreText(ActiveMQBuffer buffer) {
        var text = buffer.readable() ? buffer.readNullableSimpleString() : null;
        return text == null ? EMPTY : new MessageBody(text.toString(), false);
    }

    private static MessageBody ofCoreObject(ActiveMQBuffer buffer) {
        if (buffer.readableBytes() < Integer.BYTES) {
            return EMPTY;
        }
        var serialized = new byte[Math.min(buffer.readInt(), buffer.readableBytes())];
        buffer.readBytes(serialized);
        var shown = ofBytes(serialized);
        return new MessageBody(shown.text, shown.isBase64, true);
    }

    private static List<Object> items(ActiveMQBuffer buffer) {
        var items = new ArrayList<Object>();
        while (buffer.readable()) {
            items.add(StreamMessageUtil.streamReadObject(buffer));
        }
        return items;
    }

    private static byte[] remaining(ActiveMQBuffer buffer) {
        var bytes = new byte[buffer.readableBytes()];
        buffer.readBytes(bytes);
        return bytes;
    }

    // --- bytes -------------------------------------------------------------------------------------------------------

    /** Decodes the bytes as UTF-8 text, or returns them as Base64 if they are not valid UTF-8. */
    private static MessageBody ofBytes(byte[] bytes) {
        try {
            var text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
            return new MessageBody(text.toString(), false);
        } catch (CharacterCodingException notText) {
            return base64(bytes);
        }
    }

    /** Returns the raw encoding as Base64. This is the fallback for a body that does not match its declared type. */
    private static MessageBody encoded(Message message) {
        if (message instanceof AMQPMessage amqp) {
            return base64(BodySections.read(amqp, MessageBody::remaining));
        }
        return base64(StoredBody.readStored(message));
    }

    private static byte[] remaining(ReadableBuffer buffer) {
        var bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    private static MessageBody base64(byte[] bytes) {
        return new MessageBody(Base64.getEncoder().encodeToString(bytes), true);
    }
}
