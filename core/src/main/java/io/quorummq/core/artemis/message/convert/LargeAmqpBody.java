/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.management.BodyPart.Encoding;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.messaging.AmqpSequence;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.apache.qpid.proton.amqp.messaging.Section;
import org.apache.qpid.proton.codec.EncodingCodes;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.jspecify.annotations.Nullable;

/** The body of a large AMQP message that can be converted in pieces. */
final class LargeAmqpBody {
    private static final int HEADER = 0x70;
    private static final int DATA = 0x75;
    private static final int SEQUENCE = 0x76;
    private static final int VALUE = 0x77;
    private static final int FOOTER = 0x78;
    private static final int SECTIONS_MAX = 250_000;
    private static final int NAME_BYTES_MAX = 64;

    /** The symbolic descriptors, from the header to the footer. */
    private static final List<String> SECTION_NAMES = List.of(
            "amqp:header:list",
            "amqp:delivery-annotations:map",
            "amqp:message-annotations:map",
            "amqp:properties:list",
            "amqp:application-properties:map",
            "amqp:data:binary",
            "amqp:amqp-sequence:list",
            "amqp:amqp-value:*",
            "amqp:footer:map");

    private final Message message;
    private final List<Range> parts = new ArrayList<>();
    private Range footer = Range.NONE;
    private Range shortValue = Range.NONE;
    private long bodySection;
    private boolean hasElements;
    private byte encoding;
    private long position;
    private int valueBytes;

    private LargeAmqpBody(Message message) {
        this.message = message;
    }

    /** Returns whether the body is large and has no values inside of others, so that decoding creates few objects. */
    static boolean isFlat(AMQPMessage message) {
        return find(message).filter(body -> !body.hasElements).isPresent();
    }

    /** Reads the body. Returns empty if it is small, malformed or beyond the limits for this protocol. */
    static Optional<LargeAmqpBody> of(AMQPMessage message, WireFormat format) {
        return find(message).filter(body -> body.measure(format));
    }

    /** See {@link BodyContent#write}. */
    static Optional<Encoding> writeContent(AMQPMessage message, OutputStream out) throws IOException {
        var body = find(message).orElse(null);
        if (body == null || body.hasValues() || body.staysEncoded()) {
            return Optional.empty();
        }
        body.writeTo(out, null);
        return Optional.of(body.encoding == EncodingCodes.STR32 ? Encoding.TEXT : Encoding.BASE64);
    }

    private static Optional<LargeAmqpBody> find(AMQPMessage message) {
        if (!ConversionCost.isLarge(message)) {
            return Optional.empty();
        }
        var body = new LargeAmqpBody(message);
        try (var in = StoredBody.open(message)) {
            var values = new AmqpValueReader(in);
            var metadata = new AmqpValueReader(in);
            for (var count = 0; body.position < StoredBody.length(message); count++) {
                if (count == SECTIONS_MAX || !body.scanSection(in, values, metadata)) {
                    return Optional.empty();
                }
            }
            body.hasElements = values.hasSkippedElements();
        } catch (IOException | StackOverflowError malformed) {
            return Optional.empty(); // Decoding reports the reason.
        }
        return body.parts.isEmpty() ? Optional.empty() : Optional.of(body);
    }

    /** Reads sections up to the content of a string body, and returns its size. Returns 0 for any other body. */
    static long skipToText(AMQPMessage message, DataInputStream in) throws IOException {
        var body = new LargeAmqpBody(message);
        var metadata = new AmqpValueReader(in);
        var section = body.readDescriptor(in);
        while (section >= HEADER && section != DATA && section != SEQUENCE && section != VALUE) {
            metadata.skip(in.readByte());
            section = body.readDescriptor(in);
        }
        var type = in.readByte();
        var isText = section == VALUE && (type == EncodingCodes.STR8 || type == EncodingCodes.STR32);
        return isText ? body.number(in, AmqpValueReader.sizeWidth(type)) : 0;
    }

    private boolean scanSection(DataInputStream in, AmqpValueReader values, AmqpValueReader metadata)
            throws IOException {
        var start = position;
        var section = readDescriptor(in);
        if (section < HEADER) {
            return false;
        }
        var type = (byte) number(in, 1);
        var contentStart = position + AmqpValueReader.sizeWidth(type);
        var isBody = section >= DATA && section <= VALUE;
        position += (isBody ? values : metadata).skip(type);
        var whole = new Range(start, position - start, type);
        if (section == FOOTER && footer.length() == 0) {
            footer = whole;
        }
        return !isBody || addPart(section, whole, new Range(contentStart, position - contentStart, type));
    }

    private long readDescriptor(DataInputStream in) throws IOException {
        if (number(in, 1) != EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
            return -1;
        }
        return switch ((byte) number(in, 1)) {
            case EncodingCodes.SMALLULONG -> number(in, 1);
            case EncodingCodes.ULONG -> number(in, Long.BYTES);
            case EncodingCodes.SYM8 -> sectionNamed(in, number(in, 1));
            case EncodingCodes.SYM32 -> sectionNamed(in, number(in, Integer.BYTES));
            default -> -1;
        };
    }

    private int sectionNamed(DataInputStream in, long length) throws IOException {
        position += length;
        return HEADER + SECTION_NAMES.indexOf(TextEncoding.AMQP.readShort(in, (int) Math.min(length, NAME_BYTES_MAX)));
    }

    /** As in a small message, the first section decides the kind of the body, and those of another kind are ignored. */
    private boolean addPart(long section, Range whole, Range content) {
        if (parts.isEmpty()) {
            bodySection = section;
            encoding = whole.type();
            shortValue = section == VALUE && whole.length() <= BodyPieces.PIECE_BYTES ? whole : Range.NONE;
        } else if (section != bodySection || section == VALUE) {
            return true;
        }
        parts.add(staysEncoded() ? whole : content);
        return section == VALUE
                || switch (whole.type()) {
                    case EncodingCodes.VBIN8, EncodingCodes.VBIN32 -> section == DATA;
                    case EncodingCodes.LIST0, EncodingCodes.LIST8, EncodingCodes.LIST32 -> section == SEQUENCE;
                    default -> whole.type() == EncodingCodes.NULL;
                };
    }

    /** Returns whether other sections make the message large, so that the {@link #placeholder} has the body itself. */
    boolean isShort() {
        return shortValue.length() > 0;
    }

    /** Returns the size of the sections that are decoded as a whole. */
    long decodedBytes() {
        return footer.length() + shortValue.length();
    }

    boolean hasValues() {
        return !isShort()
                && (bodySection == SEQUENCE || AmqpValueReader.isMap(encoding) || AmqpValueReader.isList(encoding));
    }

    /** Returns the size of a map or list as the {@link ValueWriter} writes it. */
    long valueBytes() {
        return valueBytes;
    }

    /** Returns whether consumers get the whole section as bytes, because no core message can hold its value. */
    private boolean staysEncoded() {
        return bodySection == VALUE
                && !hasValues()
                && encoding != EncodingCodes.STR32
                && encoding != EncodingCodes.VBIN32;
    }

    /** Returns whether the values are well-formed and within the limits. */
    private boolean measure(WireFormat format) {
        if (hasValues()) {
            valueBytes = BodyEncoder.sizeOfValues(message, out -> writeValues(out, format));
            return valueBytes > 0;
        }
        return true;
    }

    private void writeValues(BodyEncoder out, WireFormat format) throws IOException {
        var isMap = AmqpValueReader.isMap(encoding);
        var writer = new ValueWriter(out, format, isMap);
        try (var file = StoredBody.open(message)) {
            var reader = new AmqpValueReader(new DataInputStream(new JoinedParts(file)));
            for (var part = 0; part < parts.size(); part++) {
                var count = reader.count(parts.get(part).type());
                if (part == 0) {
                    writer.begin(count);
                }
                for (var i = 0; i < count; i++) {
                    if (isMap) {
                        writer.key(reader.key());
                    }
                    writer.add(reader.item());
                }
            }
        }
        writer.end();
    }

    private long number(DataInputStream in, int bytes) throws IOException {
        var number = 0L;
        for (var i = 0; i < bytes; i++) {
            number = (number << Byte.SIZE) | in.readUnsignedByte();
        }
        position += bytes;
        return number;
    }

    /** Returns a tiny body to which Artemis gives the same message type as to this one, followed by the footer. */
    List<Section> placeholder() throws IOException {
        var sections = new ArrayList<Section>();
        if (isShort()) {
            sections.addAll(decoded(shortValue));
        } else if (bodySection == SEQUENCE) {
            sections.add(new AmqpSequence(List.of()));
        } else if (bodySection == VALUE) {
            sections.add(new AmqpValue(
                    switch (encoding) {
                        case EncodingCodes.STR32 -> "";
                        case EncodingCodes.MAP8, EncodingCodes.MAP32 -> Map.of();
                        case EncodingCodes.LIST8, EncodingCodes.LIST32 -> List.of();
                        default -> new Binary(new byte[0]);
                    }));
        } else {
            sections.add(new Data(new Binary(isUtf8() ? new byte[0] : new byte[] {-1})));
        }
        if (footer.length() > 0) {
            sections.addAll(decoded(footer));
        }
        return sections;
    }

    private List<Section> decoded(Range section) throws IOException {
        try (var in = StoredBody.open(message)) {
            in.skipNBytes(section.start());
            return BodySections.decoded(
                    ReadableBuffer.ByteBufferReader.wrap(in.readNBytes((int) section.length())), true);
        }
    }

    private boolean isUtf8() throws IOException {
        try {
            writeTo(OutputStream.nullOutputStream(), TextEncoding.UTF8);
            return true;
        } catch (CharacterCodingException notText) {
            return false;
        }
    }

    /** Returns the body as a consumer gets it in a message of this core type. */
    BodyPieces convert(byte type, WireFormat format) throws IOException {
        if (hasValues()) {
            var values = BodyPieces.encode(out -> writeValues(out, format));
            return format == WireFormat.OPENWIRE || format == WireFormat.STOMP
                    ? values
                    : BodyPieces.encode(out -> new OpenWireValues(values.open(), out).toCore(type, true));
        }
        return format.withPrefix(
                type, BodyPieces.of(out -> writeTo(out, type == Message.TEXT_TYPE ? format.text() : null)));
    }

    private void writeTo(OutputStream out, @Nullable TextEncoding text) throws IOException {
        try (var file = StoredBody.open(message)) {
            var in = new DataInputStream(new JoinedParts(file));
            var length = parts.stream().mapToLong(Range::length).sum();
            if (text == null) {
                BodyEncoder.copy(in, length, out);
            } else {
                TextEncoding.AMQP.convert(in, length, text, out);
            }
        }
    }

    private record Range(long start, long length, byte type) {
        static final Range NONE = new Range(0, 0, EncodingCodes.NULL);
    }

    /** Skips what lies between the parts, because a character can span two of them. */
    private final class JoinedParts extends InputStream {
        private final InputStream in;
        private final Iterator<Range> next = parts.iterator();
        private long end;
        private long left;

        JoinedParts(InputStream file) {
            this.in = file;
        }

        @Override
        public int read() throws IOException {
            var one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            while (left == 0) {
                if (!next.hasNext()) {
                    return -1;
                }
                var part = next.next();
                in.skipNBytes(part.start() - end);
                left = part.length();
                end = part.start() + left;
            }
            var count = in.read(bytes, offset, (int) Math.min(length, left));
            left -= count;
            return count;
        }
    }
}
