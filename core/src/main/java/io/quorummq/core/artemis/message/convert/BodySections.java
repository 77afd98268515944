/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.message.decode.AmqpEncodingValidator;
import io.quorummq.core.artemis.message.decode.UnsafeEncodingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.util.NettyReadable;
import org.apache.activemq.artemis.protocol.amqp.util.TLSEncode;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.messaging.AmqpSequence;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.ApplicationProperties;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.apache.qpid.proton.amqp.messaging.DeliveryAnnotations;
import org.apache.qpid.proton.amqp.messaging.Footer;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.apache.qpid.proton.amqp.messaging.MessageAnnotations;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.apache.qpid.proton.amqp.messaging.Section;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.jspecify.annotations.Nullable;

/** Decodes all body sections of an AMQP message. Artemis itself reads only the first. */
public final class BodySections {
    private static final Set<Class<?>> AFTER_HEADER =
            Set.of(DeliveryAnnotations.class, MessageAnnotations.class, Properties.class, ApplicationProperties.class);

    private BodySections() {}

    /**
     * Returns the body sections: either one value section, or any number of data or sequence sections.
     *
     * @throws UnsafeEncodingException if the body is nested too deeply or has too many values
     */
    public static List<Section> of(AMQPMessage message) {
        return read(message, encoded -> afterHead(encoded, false));
    }

    /** Returns the body sections, followed by the footer if there is one. A value that no core message can hold stays encoded. */
    static List<Section> withFooter(AMQPMessage message) {
        return read(message, encoded -> afterHead(encoded, true));
    }

    /**
     * Passes the encoding of a whole message to the reader. If the message has delivery annotations, Artemis copies it
     * to a pooled buffer, which is released afterward.
     */
    public static <T> T read(AMQPMessage message, Function<ReadableBuffer, T> reader) {
        StringLengthCorrector.correct(message);
        var encoded = message instanceof AMQPLargeMessage large ? large.getData() : message.getSendBuffer(1, null);
        try {
            return reader.apply(encoded);
        } catch (StackOverflowError e) {
            // An embedded broker has smaller stacks than a node.
            throw new UnsafeEncodingException("the body is nested too deeply for the stack size of this JVM");
        } finally {
            if (encoded instanceof NettyReadable pooled) {
                pooled.getByteBuf().release();
            }
        }
    }

    /** Returns the body sections and the footer without decoding them. */
    static byte[] encoded(AMQPMessage message) {
        return read(message, encoded -> {
            skipHead(encoded);
            var bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            return bytes;
        });
    }

    private static List<Section> afterHead(ReadableBuffer encoded, boolean withFooter) {
        skipHead(encoded);
        return decoded(encoded, withFooter);
    }

    /** Applies no limits to the sections before the body, because early releases have accepted them without. */
    private static void skipHead(ReadableBuffer encoded) {
        var decoder = TLSEncode.getDecoder();
        decoder.setBuffer(encoded);
        try {
            while (encoded.hasRemaining()) {
                var start = encoded.position();
                var section = decoder.readConstructor();
                if (section.getTypeClass() == Header.class) {
                    section.readValue(); // Skipping would rely on its size, which some encoders get wrong.
                } else if (AFTER_HEADER.contains(section.getTypeClass())) {
                    section.skipValue();
                } else {
                    encoded.position(start);
                    return;
                }
            }
        } finally {
            decoder.setBuffer(null);
        }
    }

    static List<Section> decoded(ReadableBuffer encoded, boolean withFooter) {
        AmqpEncodingValidator.checkBody(encoded);
        var decoder = TLSEncode.getDecoder();
        var found = new ArrayList<Section>();
        decoder.setBuffer(encoded);
        try {
            while (encoded.hasRemaining()) {
                var start = encoded.position();
                var section = decoder.readObject();
                if (withFooter && section instanceof AmqpValue value && !hasCoreType(value.getValue())) {
                    // Artemis would encode the section itself, and read the result from the wrong part of a shared
                    // buffer.
                    var bytes = new byte[encoded.position() - start];
                    encoded.position(start).get(bytes);
                    section = new AmqpValue(new Binary(bytes));
                }
                if (section instanceof AmqpValue value && !withFooter && found.isEmpty()) {
                    return List.of(value);
                }
                if (section instanceof AmqpValue
                        || section instanceof Data
                        || section instanceof AmqpSequence
                        || (withFooter && section instanceof Footer)) {
                    found.add((Section) section);
                }
            }
        } finally {
            decoder.setBuffer(null);
        }
        return found;
    }

    private static boolean hasCoreType(@Nullable Object body) {
        return body == null
                || body instanceof String
                || body instanceof Binary
                || body instanceof List
                || body instanceof Map;
    }
}
