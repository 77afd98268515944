/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.activemq.artemis.protocol.amqp.util.TLSEncode;
import org.apache.qpid.proton.codec.EncodingCodes;
import org.jspecify.annotations.Nullable;

/** Reads the values of a large AMQP body for a {@link ValueWriter}. Each value must be written before the next is read. */
final class AmqpValueReader {
    /** Deeper bodies are left to the decoder, which applies the exact limit. */
    private static final int DEPTH_MAX = 500;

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

    static int fixedWidth(byte type) throws IOException {
        var category = Byte.toUnsignedInt(type) >> 4;
        if (category < 0x4) {
            throw OpenWireValues.unsupported(type);
        }
        return category == 0x4 ? 0 : 1 << (category - 0x5);
    }

    /** Reads the number of entries of a map, list or array, which follows its size. */
    int count(byte type) throws IOException {
        var count = size(type);
        charge(count);
        if (isMap(type) && count % 2 != 0) {
            throw new IOException("a map in the body has " + count + " elements; allowed: an even number");
        }
        return isMap(type) ? count / 2 : count;
    }

    String key() throws IOException {
        var type = in.readByte();
        return type == EncodingCodes.STR8 || type == EncodingCodes.STR32
                ? TextEncoding.AMQP.readShort(in, size(type))
                : String.valueOf(scalar(type));
    }

    /** Reads a value of the outermost map or list, in the nearest type of JMS. */
    @Nullable
    Object item() throws IOException {
        var value = value(in.readByte(), 0);
        return value instanceof ValueWriter.Text ? value : CoreValueConverter.of(value);
    }

    /** Reads a value only to apply the limits. */
    void skip(int depth) throws IOException {
        ValueWriter.render(value(in.readByte(), depth), piece -> {});
    }

    private @Nullable Object value(byte type, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new IOException("the body has more than " + DEPTH_MAX + " levels");
        }
        return switch (type) {
            case EncodingCodes.DESCRIBED_TYPE_INDICATOR -> {
                var described = value(describedType(1, depth), depth + 1);
                yield (ValueWriter.Json) json -> ValueWriter.render(described, json);
            }
            case EncodingCodes.STR8, EncodingCodes.STR32 -> TextEncoding.AMQP.readValue(in, size(type));
            case EncodingCodes.VBIN8, EncodingCodes.VBIN32 -> new ValueWriter.Bytes(in, size(type));
            case EncodingCodes.LIST8, EncodingCodes.LIST32, EncodingCodes.MAP8, EncodingCodes.MAP32 -> {
                size(type);
                yield compound(isMap(type), count(type), null, depth);
            }
            case EncodingCodes.ARRAY8, EncodingCodes.ARRAY32 -> {
                size(type);
                yield array(count(type), depth);
            }
            default -> scalar(type);
        };
    }

    private Object array(int count, int depth) throws IOException {
        var type = in.readByte();
        if (type == EncodingCodes.BYTE) {
            return new ValueWriter.Bytes(in, count);
        }
        var elementType = type == EncodingCodes.DESCRIBED_TYPE_INDICATOR ? describedType(count, depth) : type;
        if (elementType == EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
            throw new IOException("an array in the body has several descriptors; allowed: one");
        }
        return compound(false, count, elementType, depth);
    }

    private byte describedType(int count, int depth) throws IOException {
        charge(count);
        skip(depth + 1);
        return in.readByte();
    }

    private ValueWriter.Json compound(boolean isMap, int count, @Nullable Byte elementType, int depth) {
        return json -> {
            json.write(isMap ? "{" : "[");
            for (var i = 0; i < count; i++) {
                json.write((i == 0 ? "" : ",") + (isMap ? JsonValueRenderer.of(key()) + ":" : ""));
                ValueWriter.render(value(elementType == null ? in.readByte() : elementType, depth + 1), json);
            }
            json.write(isMap ? "}" : "]");
        };
    }

    private @Nullable Object scalar(byte type) throws IOException {
        var width = sizeWidth(type);
        var length = width == 0 ? fixedWidth(type) : size(type);
        if (Byte.compareUnsigned(type, EncodingCodes.LIST8) >= 0 || length < 0 || length > SCALAR_BYTES_MAX) {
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

    private void charge(int count) throws IOException {
        AmqpValues.requireCount(count);
        values += count;
        AmqpValues.requireCount(values);
    }

    private static boolean isMap(byte type) {
        return type == EncodingCodes.MAP8 || type == EncodingCodes.MAP32;
    }
}
