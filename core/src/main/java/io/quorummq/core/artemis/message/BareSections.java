/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.protocol.amqp.util.NettyReadable;
import org.apache.activemq.artemis.protocol.amqp.util.NettyWritable;
import org.apache.activemq.artemis.protocol.amqp.util.TLSEncode;
import org.apache.qpid.proton.amqp.messaging.ApplicationProperties;
import org.apache.qpid.proton.amqp.messaging.DeliveryAnnotations;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.apache.qpid.proton.amqp.messaging.MessageAnnotations;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.apache.qpid.proton.amqp.messaging.Section;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.apache.qpid.proton.codec.WritableBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The properties and application properties of an AMQP message, as they are encoded. Artemis writes them in its own way
 * whenever the header or an annotation changes, but AMQP forbids any change to the bare message, which may be signed.
 */
public final class BareSections {
    private static final Set<Class<?>> ANNOTATING =
            Set.of(Header.class, DeliveryAnnotations.class, MessageAnnotations.class);

    private final Map<Class<?>, ByteBuffer> sections = new LinkedHashMap<>();
    private final ByteBuffer encoded;
    private int start;
    private int end;

    /** The buffer is not copied. Artemis replaces a message's bytes instead of changing them. */
    BareSections(AMQPStandardMessage message) {
        this(bytesOf(message));
    }

    /** Finds the sections in the beginning of an encoded message. */
    public BareSections(ByteBuffer encoded) {
        this.encoded = encoded;
        var data = ReadableBuffer.ByteBufferReader.wrap(encoded.duplicate());
        var decoder = TLSEncode.getDecoder();
        decoder.setBuffer(data);
        try {
            while (data.hasRemaining()) {
                var constructor = decoder.readConstructor();
                var type = constructor.getTypeClass();
                var isBare = type == Properties.class || type == ApplicationProperties.class;
                if (!isBare && !(sections.isEmpty() && ANNOTATING.contains(type))) {
                    break;
                }
                constructor.skipValue();
                if (isBare) {
                    sections.put(type, encoded.slice(end, data.position() - end));
                } else {
                    start = data.position();
                }
                end = data.position();
                if (type == ApplicationProperties.class) {
                    break;
                }
            }
        } finally {
            decoder.setBuffer(null);
        }
    }

    /** Returns false if no property or annotation has one of these ASCII texts in its name. It decodes nothing. */
    public static boolean mayHaveProperty(AMQPStandardMessage message, String... names) {
        var sent = message.getSendBuffer(1, null);
        if (sent instanceof NettyReadable copy) {
            copy.getByteBuf().release();
            return true; // The positions in a copy differ.
        }
        var body = AMQPMessageBrokerAccessor.getRemainingBodyPosition(message);
        var head = new byte[body < 0 ? sent.limit() : body];
        sent.duplicate().rewind().get(head);
        var text = new String(head, StandardCharsets.ISO_8859_1);
        for (var name : names) {
            if (text.contains(name)) {
                return true;
            }
        }
        return false;
    }

    private static ByteBuffer bytesOf(AMQPStandardMessage message) {
        var sent = message.getSendBuffer(1, null);
        if (sent instanceof NettyReadable pooled) {
            var copy = ByteBufUtil.getBytes(pooled.getByteBuf());
            pooled.getByteBuf().release();
            return ByteBuffer.wrap(copy);
        }
        return sent.byteBuffer().slice();
    }

    /** Gives each section whose values are the same in the message its former encoding. */
    void restoreIn(AMQPStandardMessage message) {
        if (sections.isEmpty()) {
            return;
        }
        var now = new BareSections(message);
        var restored = new LinkedHashMap<>(now.sections);
        restored.replaceAll(this::formerIfSame);
        if (!restored.equals(now.sections)) {
            var parts = new ArrayList<>(restored.values());
            parts.add(0, now.encoded.slice(0, now.start));
            parts.add(now.encoded.slice(now.end, now.encoded.limit() - now.end));
            var data = Unpooled.wrappedBuffer(parts.toArray(ByteBuffer[]::new));
            var record = Unpooled.wrappedBuffer(Unpooled.copyInt(data.readableBytes()), data);
            message.reloadPersistence(ActiveMQBuffers.wrappedBuffer(record), null);
            // Artemis takes a reloaded message for non-durable until something scans it.
            message.getTimestamp();
        }
    }

    /** Encodes a section, with its former bytes if it has the same values. A missing section has no bytes. */
    public ByteBuffer encode(@Nullable Section section) {
        return section == null ? ByteBuffer.allocate(0) : formerIfSame(section.getClass(), written(section));
    }

    private ByteBuffer formerIfSame(Class<?> type, ByteBuffer current) {
        var former = sections.get(type);
        return former != null && (current.equals(former) || current.equals(rewritten(former))) ? former : current;
    }

    /** Returns an encoded section or other value as Artemis would encode it. */
    public static ByteBuffer rewritten(ByteBuffer value) {
        return written(decoded(value));
    }

    private static Object decoded(ByteBuffer section) {
        var decoder = TLSEncode.getDecoder();
        decoder.setBuffer(ReadableBuffer.ByteBufferReader.wrap(section.duplicate()));
        try {
            return decoder.readObject();
        } finally {
            decoder.setBuffer(null);
        }
    }

    /** Encodes a section or other value as Artemis does. */
    public static ByteBuffer written(Object section) {
        var encoder = TLSEncode.getEncoder();
        var out = Unpooled.buffer();
        encoder.setByteBuffer(new NettyWritable(out));
        try {
            encoder.writeObject(section);
            return out.nioBuffer();
        } finally {
            encoder.setByteBuffer((WritableBuffer) null);
        }
    }
}
