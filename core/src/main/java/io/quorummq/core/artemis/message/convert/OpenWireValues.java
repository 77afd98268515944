/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.utils.DataConstants;
import org.jspecify.annotations.Nullable;

/** Converts the body of a map or stream message between OpenWire and the core protocol, one value at a time. */
record OpenWireValues(DataInputStream in, BodyEncoder out) {
    /** The core types of OpenWire's type codes 0 to 8, whose values have the same encoding in both protocols. */
    private static final List<Byte> CORE_TYPES = List.of(
            DataConstants.NULL,
            DataConstants.BOOLEAN,
            DataConstants.BYTE,
            DataConstants.CHAR,
            DataConstants.SHORT,
            DataConstants.INT,
            DataConstants.LONG,
            DataConstants.DOUBLE,
            DataConstants.FLOAT);

    /** The classes of the type codes 0 to 9. */
    private static final List<Class<?>> CLASSES = List.of(
            Void.class,
            Boolean.class,
            Byte.class,
            Character.class,
            Short.class,
            Integer.class,
            Long.class,
            Double.class,
            Float.class,
            String.class);

    private static final int[] WIDTHS = {0, 1, 1, 2, 2, 4, 8, 8, 4};
    private static final int NULL = 0;
    static final int STRING = 9;
    static final int BYTES = 10;
    static final int BIG_STRING = 13;

    /** A core stream holds shorter strings as characters. */
    private static final int UTF_CHARACTERS_MIN = 9;

    /** A core stream holds longer strings as a map does. */
    private static final int UTF_CHARACTERS_MAX = 0xffe;

    static int widthOf(int code) {
        return WIDTHS[code];
    }

    /** Converts the body of a client, or that of a {@link ValueWriter}, whose keys have a type. */
    void toCore(byte type, boolean hasTypedKeys) throws IOException {
        if (type == Message.STREAM_TYPE) {
            for (var code = in.read(); code >= 0; code = in.read()) {
                valueToCore(code, true);
            }
            return;
        }
        var count = Math.max(0, in.readInt());
        out.writeByte(DataConstants.NOT_NULL);
        out.writeInt(count);
        for (var i = 0; i < count; i++) {
            var isLong = hasTypedKeys && in.readUnsignedByte() == BIG_STRING;
            textToCore(isLong ? in.readInt() : in.readUnsignedShort(), false);
            valueToCore(in.readUnsignedByte(), false);
        }
    }

    private void valueToCore(int code, boolean isStream) throws IOException {
        if (code == NULL && isStream) {
            out.write(new byte[] {DataConstants.STRING, DataConstants.NULL});
        } else if (code < WIDTHS.length) {
            out.writeByte(CORE_TYPES.get(code));
            BodyEncoder.copy(in, WIDTHS[code], out);
        } else if (code == STRING || code == BIG_STRING) {
            out.writeByte(DataConstants.STRING);
            textToCore(code == STRING ? in.readUnsignedShort() : in.readInt(), isStream);
        } else if (code == BYTES) {
            out.writeBinary(DataConstants.BYTES, in, in.readInt());
        } else {
            throw unsupported(code);
        }
    }

    private void textToCore(int length, boolean isStream) throws IOException {
        if (length > TextEncoding.PIECE_BYTES) {
            if (isStream) {
                out.writeByte(DataConstants.NOT_NULL);
                out.writeInt(out.nextSize() / Character.BYTES);
            }
            out.writeSized(text -> TextEncoding.OPENWIRE.convert(in, length, TextEncoding.CORE, text));
            return;
        }
        var text = TextEncoding.OPENWIRE.readShort(in, length);
        var encoded = ActiveMQBuffers.dynamicBuffer(length);
        if (isStream) {
            encoded.writeNullableString(text);
        } else {
            encoded.writeSimpleString(SimpleString.of(text));
        }
        encoded.byteBuf().readBytes(out, encoded.readableBytes());
    }

    /** Fails if the result exceeds the maximum, because a compressed body can be larger than its producer declared. */
    void fromCore(byte type, WireFormat format, long bytesMax) throws IOException {
        var values = new ValueWriter(out, format, type == Message.MAP_TYPE);
        if (type == Message.STREAM_TYPE) {
            values.begin(0);
            for (var code = in.read(); code >= 0 && out.size() <= bytesMax; code = in.read()) {
                values.add(code == DataConstants.STRING ? streamTextFromCore() : valueFromCore((byte) code));
            }
        } else {
            var count = in.readByte() == DataConstants.NULL ? 0 : in.readInt();
            values.begin(count);
            for (var i = 0; i < count && out.size() <= bytesMax; i++) {
                values.key(TextEncoding.CORE.readValue(in, in.readInt()));
                values.add(valueFromCore(in.readByte()));
            }
        }
        values.end();
        if (out.size() > bytesMax) {
            throw new IOException("the body is larger than its producer declared");
        }
    }

    private @Nullable Object valueFromCore(byte type) throws IOException {
        return switch (type) {
            case DataConstants.NULL -> null;
            case DataConstants.BOOLEAN -> in.readBoolean();
            case DataConstants.BYTE -> in.readByte();
            case DataConstants.CHAR -> in.readChar();
            case DataConstants.SHORT -> in.readShort();
            case DataConstants.INT -> in.readInt();
            case DataConstants.LONG -> in.readLong();
            case DataConstants.DOUBLE -> in.readDouble();
            case DataConstants.FLOAT -> in.readFloat();
            case DataConstants.BYTES -> new ValueWriter.Bytes(in, in.readInt());
            case DataConstants.STRING -> TextEncoding.CORE.readValue(in, in.readInt());
            default -> throw unsupported(type);
        };
    }

    private @Nullable Object streamTextFromCore() throws IOException {
        if (in.readByte() == DataConstants.NULL) {
            return null;
        }
        var characters = in.readInt();
        if (characters > UTF_CHARACTERS_MAX) {
            return valueFromCore(DataConstants.STRING);
        }
        var text = new StringBuilder(characters < UTF_CHARACTERS_MIN ? "" : in.readUTF());
        while (text.length() < characters) {
            text.append(in.readChar());
        }
        return text.toString();
    }

    static void writePrimitive(@Nullable Object value, BodyEncoder out) throws IOException {
        var code = value == null ? NULL : CLASSES.indexOf(value.getClass());
        out.writeByte(code);
        if (value instanceof String text) {
            out.writeUTF(text);
        } else if (value instanceof Boolean bool) {
            out.writeBoolean(bool);
        } else if (value instanceof Character character) {
            out.writeChar(character);
        } else if (value instanceof Double precise) {
            out.writeDouble(precise);
        } else if (value instanceof Float single) {
            out.writeFloat(single);
        } else if (value instanceof Number whole) {
            for (var i = WIDTHS[code] - 1; i >= 0; i--) {
                out.write((int) (whole.longValue() >> (i * Byte.SIZE)));
            }
        }
    }

    static IOException unsupported(int code) {
        return new IOException("a value in the body has the type " + code + "; allowed: primitives, strings and bytes");
    }
}
