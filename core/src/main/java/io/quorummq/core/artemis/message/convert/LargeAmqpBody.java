/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.memory.ConversionMemory;
import java.io.DataInputStream;
import java.io.FilterInputStream;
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

/** The body of a large AMQP message that can be converted in pieces: a string, bytes, or a map or list of JMS types. */
final class LargeAmqpBody {
    private static final int HEADER = 0x70;
    private static final int DATA = 0x75;
    private static final int SEQUENCE = 0x76;
    private static final int VALUE = 0x77;
    private static final int FOOTER = 0x78;
    private static final int SECTIONS_MAX = 10_000;
    private static final int FOOTER_BYTES_MAX = 256 << 10;

    private final Message message;
    private final List<Range> parts = new ArrayList<>();
    private Range footer = new Range(0, 0);
    private long bodySection = DATA;
    private byte encoding;
    private long position;

    private LargeAmqpBody(Message message) {
        this.message = message;
    }

    /** Finds a string or bytes in the message's file. Returns empty for a small body, and for any other type or encoding. */
    static Optional<LargeAmqpBody> of(AMQPMessage message) {
        return find(message).filter(body -> !body.hasValues());
    }

    /** Also finds a map or list that this protocol can get in pieces, which takes reading it. */
    static Optional<LargeAmqpBody> of(AMQPMessage message, WireFormat format) {
        return find(message).filter(body -> !body.hasValues() || (format.hasValues() && body.hasOnlyJmsTypes()));
    }

    private static Optional<LargeAmqpBody> find(AMQPMessage message) {
        if (!ConversionCost.isLarge(message)) {
            return Optional.empty();
        }
        var body = new LargeAmqpBody(message);
        try (var in = StoredBody.open(message)) {
            for (var count = 0; body.position < StoredBody.length(message); count++) {
                if (count == SECTIONS_MAX || !body.scanSection(in)) {
                    return Optional.empty();
                }
            }
        } catch (IOException malformed) {
            return Optional.empty(); // Decoding reports the reason.
        }
        return body.parts.isEmpty() ? Optional.empty() : Optional.of(body);
    }

    private boolean scanSection(DataInputStream in) throws IOException {
        var start = position;
        if (footer.length() > 0 || number(in, 1) != EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
            return false;
        }
        var section = switch ((byte) number(in, 1)) {
            case EncodingCodes.SMALLULONG -> number(in, 1);
            case EncodingCodes.ULONG -> number(in, Long.BYTES);
            default -> -1;
        };
        var type = (byte) number(in, 1);
        var length = switch (type) {
            case EncodingCodes.NULL, EncodingCodes.LIST0 -> 0;
            case EncodingCodes.VBIN8, EncodingCodes.LIST8, EncodingCodes.MAP8 -> number(in, 1);
            case EncodingCodes.VBIN32, EncodingCodes.STR32, EncodingCodes.LIST32, EncodingCodes.MAP32 ->
                number(in, Integer.BYTES);
            default -> -1;
        };
        if (section < HEADER || length < 0) {
            return false;
        }
        var content = new Range(position, length);
        in.skipNBytes(length);
        position += length;
        if (section == FOOTER) {
            footer = new Range(start, position - start);
            return length <= FOOTER_BYTES_MAX;
        }
        return section < DATA ? parts.isEmpty() : addPart(section, type, content);
    }

    private boolean addPart(long section, byte type, Range content) {
        var isInOrder = parts.isEmpty() || (section == DATA && bodySection == DATA);
        bodySection = section;
        encoding = type;
        parts.add(content);
        return isInOrder
                && switch (type) {
                    case EncodingCodes.VBIN8, EncodingCodes.VBIN32 -> section == VALUE || section == DATA;
                    case EncodingCodes.LIST32 -> section == VALUE || section == SEQUENCE;
                    case EncodingCodes.STR32, EncodingCodes.MAP32 -> section == VALUE;
                    default -> false;
                };
    }

    boolean hasValues() {
        return encoding == EncodingCodes.MAP32 || encoding == EncodingCodes.LIST32;
    }

    private boolean hasOnlyJmsTypes() {
        try {
            // A body that no consumer can get is not read.
            return parts.get(0).length() <= ConversionMemory.ofThisProcess().bytesMax()
                    && BodyEncoder.measure(this::writeValues).size() > 0;
        } catch (IOException otherType) {
            return false;
        }
    }

    private void writeValues(BodyEncoder out) throws IOException {
        try (var in = StoredBody.open(message)) {
            in.skipNBytes(parts.get(0).start());
            new AmqpValues(in, out).toOpenWire(encoding == EncodingCodes.MAP32);
        }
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
        if (bodySection == SEQUENCE) {
            sections.add(new AmqpSequence(List.of()));
        } else if (bodySection == VALUE) {
            sections.add(new AmqpValue(
                    switch (encoding) {
                        case EncodingCodes.STR32 -> "";
                        case EncodingCodes.MAP32 -> Map.of();
                        case EncodingCodes.LIST32 -> List.of();
                        default -> new Binary(new byte[0]);
                    }));
        } else {
            sections.add(new Data(new Binary(isUtf8() ? new byte[0] : new byte[] {-1})));
        }
        if (footer.length() > 0) {
            try (var in = StoredBody.open(message)) {
                in.skipNBytes(footer.start());
                var encoded = ReadableBuffer.ByteBufferReader.wrap(in.readNBytes((int) footer.length()));
                sections.addAll(BodySections.decoded(encoded, true));
            }
        }
        return sections;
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
            var values = BodyPieces.encode(this::writeValues);
            return format == WireFormat.OPENWIRE
                    ? values
                    : BodyPieces.encode(out -> new OpenWireValues(values.open(), out).toCore(type));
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

    private record Range(long start, long length) {}

    /** Skips what lies between the parts, because a character can span two of them. Supports only reads into arrays. */
    private final class JoinedParts extends FilterInputStream {
        private final Iterator<Range> next = parts.iterator();
        private long end;
        private long left;

        JoinedParts(InputStream file) {
            super(file);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            while (left == 0) {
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
