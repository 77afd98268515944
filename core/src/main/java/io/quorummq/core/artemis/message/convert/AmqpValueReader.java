/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.message.decode.AmqpText;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.activemq.artemis.protocol.amqp.util.TLSEncode;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.codec.EncodingCodes;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of a large AMQP body for a {@link ValueWriter}. Each value must be written before the next is read. Only
 * {@link #skip} applies the limits, so the body must have passed it.
 */
final class AmqpValueReader {
    private static final int DEPTH_MAX = 1_000;
    private static final int SCALAR_BYTES_MAX = 1024;

    private final DataInputStream in;
    private int values;

    AmqpValueReader(DataInputStream in) {
        this.in = in;
    }

    /** Returns the width of a value's size and count, or 0 if the type has a fixed width (AMQP 1.0, 1.2). */
    static int sizeWidth(byte type) {
        var category = Byte.toUnsignedInt(type) >> 4;
        return category < 0xa ? 0 : category % 2 == 0 ? Byte.BYTES : Integer.BYTES;
    }

    private static int fixedWidth(byte type) throws IOException {
        var category = Byte.toUnsignedInt(type) >> 4;
        if (category < 0x4) {
            throw OpenWireValues.unsupported(type);
        }
        return category == 0x4 ? 0 : 1 << (category - 0x5);
    }

    /**
     * Skips the value after a format code, and returns its length. Like the decoder, it follows the counts of lists, maps and arrays,
     * because some encoders get their sizes wrong.
     */
    long skip(byte type) throws IOException {
        return skip(type, 1, 0);
    }

    private long skip(byte type, int count, int depth) throws IOException {
        if (type == EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
            enter(count, depth);
            return 2 + skip(in.readByte(), 1, depth + 1) + skip(in.readByte(), count, depth + 1);
        }
        var length = 0L;
        for (var i = 0; i < count; i++) {
            var size = sizeWidth(type) == 0 ? fixedWidth(type) : Integer.toUnsignedLong(size(type));
            if (isCompound(type)) {
                size = sizeWidth(type) + skipElements(type, depth);
            } else {
                in.skipNBytes(size);
            }
            length += sizeWidth(type) + size;
        }
        return length;
    }

    private long skipElements(byte type, int depth) throws IOException {
        var count = count(type) * (isMap(type) ? 2 : 1);
        enter(count, depth);
        if (isArray(type)) {
            return 1 + skip(in.readByte(), count, depth + 1);
        }
        var length = 0L;
        for (var i = 0; i < count; i++) {
            length += 1 + skip(in.readByte(), 1, depth + 1);
        }
        return length;
    }

    /** Returns whether any skipped value contains others. */
    boolean hasSkippedElements() {
        return values > 0;
    }

    /** Reads the number of entries of a map, list or array, which follows its size. */
    int count(byte type) throws IOException {
        var count = size(type);
        if (isMap(type) && count % 2 != 0) {
            throw new IOException("a map in the body has " + count + " elements; allowed: an even number");
        }
        return isMap(type) ? count / 2 : count;
    }

    /** Reads a map key, as the text that {@link AmqpText} gives for the decoded key. */
    Object key() throws IOException {
        return key(in.readByte());
    }

    private Object key(byte type) throws IOException {
        if (isCompound(type)) {
            size(type);
            var count = count(type);
            return compoundKey(isMap(type), count, isArray(type) ? withoutDescriptors(in.readByte()) : null);
        }
        if (type == EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
            return (ValueWriter.Rendered) text -> {
                text.write("UnknownDescribedType{descriptor=");
                ValueWriter.writeText(key(), text);
                text.write(", described=");
                ValueWriter.writeText(key(), text);
                text.write("}");
            };
        }
        var value = value(type);
        if (value instanceof ValueWriter.Bytes bytes) {
            return (ValueWriter.Rendered) text -> bytes.writeTo(text, piece -> new Binary(piece).toString());
        }
        return value instanceof ValueWriter.Text text ? text : AmqpText.of(value);
    }

    private ValueWriter.Rendered compoundKey(boolean isMap, int count, @Nullable Byte elementType) {
        return text -> {
            text.write(isMap ? "{" : "[");
            for (var i = 0; i < count; i++) {
                text.write(i == 0 ? "" : ", ");
                ValueWriter.writeText(elementType == null ? key() : key(elementType), text);
                if (isMap) {
                    text.write("=");
                    ValueWriter.writeText(key(), text);
                }
            }
            text.write(isMap ? "}" : "]");
        };
    }

    /** Reads a value of the outermost map or list, in the nearest type of JMS. */
    @Nullable
    Object item() throws IOException {
        var value = value(in.readByte());
        return value instanceof ValueWriter.Text ? value : CoreValueConverter.of(value);
    }

    private @Nullable Object value(byte type) throws IOException {
        if (isCompound(type)) {
            size(type);
            return isArray(type) ? array(count(type)) : compound(isMap(type), count(type), null);
        }
        return switch (type) {
            case EncodingCodes.DESCRIBED_TYPE_INDICATOR ->
                (ValueWriter.Rendered) json -> ValueWriter.render(value(withoutDescriptors(type)), json);
            case EncodingCodes.STR8, EncodingCodes.STR32 -> TextEncoding.AMQP.readValue(in, size(type));
            case EncodingCodes.VBIN8, EncodingCodes.VBIN32 -> new ValueWriter.Bytes(in, size(type));
            default -> scalar(type);
        };
    }

    private Object array(int count) throws IOException {
        var type = in.readByte();
        return type == EncodingCodes.BYTE
                ? new ValueWriter.Bytes(in, count)
                : compound(false, count, withoutDescriptors(type));
    }

    private byte withoutDescriptors(byte first) throws IOException {
        var type = first;
        while (type == EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
            skip(in.readByte());
            type = in.readByte();
        }
        return type;
    }

    private ValueWriter.Rendered compound(boolean isMap, int count, @Nullable Byte elementType) {
        return json -> {
            json.write(isMap ? "{" : "[");
            for (var i = 0; i < count; i++) {
                json.write(i == 0 ? "" : ",");
                if (isMap) {
                    ValueWriter.renderKey(key(), json);
                }
                ValueWriter.render(value(elementType == null ? in.readByte() : elementType), json);
            }
            json.write(isMap ? "}" : "]");
        };
    }

    private @Nullable Object scalar(byte type) throws IOException {
        var width = sizeWidth(type);
        var length = width == 0 ? fixedWidth(type) : size(type);
        if (length < 0 || length > SCALAR_BYTES_MAX) {
            throw OpenWireValues.unsupported(type);
        }
        var encoded = ByteBuffer.allocate(1 + width + length).put(type);
        for (var i = width - 1; i >= 0; i--) {
            encoded.put((byte) (length >> (i * Byte.SIZE)));
        }
        in.readFully(encoded.array(), 1 + width, length);
        var decoder = TLSEncode.getDecoder();
        decoder.setByteBuffer(encoded.rewind());
        try {
            return decoder.readObject();
        } catch (RuntimeException malformed) {
            throw new IOException(malformed);
        } finally {
            decoder.setBuffer(null);
        }
    }

    private int size(byte type) throws IOException {
        return switch (sizeWidth(type)) {
            case 0 -> 0;
            case 1 -> in.readUnsignedByte();
            default -> in.readInt();
        };
    }

    private void enter(int count, int depth) throws IOException {
        if (depth >= DEPTH_MAX) {
            throw new IOException("the body has more than " + DEPTH_MAX + " levels");
        }
        AmqpValues.requireCount(count);
        values += count;
        AmqpValues.requireCount(values);
    }

    private static boolean isCompound(byte type) {
        return isMap(type) || isArray(type) || isList(type);
    }

    static boolean isList(byte type) {
        return type == EncodingCodes.LIST8 || type == EncodingCodes.LIST32;
    }

    private static boolean isArray(byte type) {
        return type == EncodingCodes.ARRAY8 || type == EncodingCodes.ARRAY32;
    }

    static boolean isMap(byte type) {
        return type == EncodingCodes.MAP8 || type == EncodingCodes.MAP32;
    }
}
