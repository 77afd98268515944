/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.qpid.proton.codec.EncodingCodes;

/**
 * Converts a map or list of JMS types between AMQP and OpenWire, one value at a time. {@link OpenWireValues} covers the way to
 * and from the core protocol.
 */
record AmqpValues(DataInputStream in, BodyEncoder out) {
    /** The AMQP types of OpenWire's type codes 0 to 8. Only a character has another encoding, of four bytes. */
    private static final List<Byte> AMQP_TYPES = List.of(
            EncodingCodes.NULL,
            EncodingCodes.BOOLEAN,
            EncodingCodes.BYTE,
            EncodingCodes.CHAR,
            EncodingCodes.SHORT,
            EncodingCodes.INT,
            EncodingCodes.LONG,
            EncodingCodes.DOUBLE,
            EncodingCodes.FLOAT);

    private static final int VALUES_MAX = 500_000;

    /** Returns the count and the values of a map or list. */
    static BodyPieces fromOpenWire(BodyPieces body, boolean isMap) throws IOException {
        var count = new AtomicInteger();
        var values = BodyPieces.encode(out -> count.set(new AmqpValues(body.open(), out).valuesToAmqp(isMap)));
        return values.withPrefix(count.get());
    }

    private int valuesToAmqp(boolean isMap) throws IOException {
        in.skipNBytes(isMap ? Integer.BYTES : 0);
        var count = 0;
        for (; in.available() > 0; count++) {
            requireCount((isMap ? count / 2 : count) + 1);
            valueToAmqp(isMap && count % 2 == 0 ? OpenWireValues.STRING : in.readUnsignedByte());
        }
        return count;
    }

    private void valueToAmqp(int code) throws IOException {
        if (code < AMQP_TYPES.size()) {
            byte type = AMQP_TYPES.get(code);
            out.writeByte(type);
            switch (type) {
                case EncodingCodes.CHAR -> out.writeInt(in.readChar());
                case EncodingCodes.BOOLEAN -> out.writeBoolean(in.readBoolean());
                default -> BodyEncoder.copy(in, OpenWireValues.widthOf(code), out);
            }
            return;
        }
        var length = code == OpenWireValues.STRING ? in.readUnsignedShort() : in.readInt();
        if (code == OpenWireValues.BYTES) {
            out.writeBinary(EncodingCodes.VBIN32, in, length);
        } else {
            out.writeByte(EncodingCodes.STR32);
            out.writeSized(text -> TextEncoding.OPENWIRE.convert(in, length, TextEncoding.AMQP, text));
        }
    }

    /** Reads the count and the values of a map or list. Fails at a type that JMS lacks. */
    void toOpenWire(boolean isMap) throws IOException {
        var count = in.readInt();
        requireCount(count);
        var entries = isMap ? (count + 1) / 2 : count;
        if (isMap) {
            out.writeInt(entries);
        }
        for (var i = 0; i < entries; i++) {
            if (isMap) {
                out.writeUTF(TextEncoding.AMQP.readShort(in, textLength(in.readByte())));
            }
            valueToOpenWire(in.readByte());
        }
    }

    private void valueToOpenWire(byte type) throws IOException {
        switch (type) {
            case EncodingCodes.BOOLEAN_TRUE -> begin(EncodingCodes.BOOLEAN).writeBoolean(true);
            case EncodingCodes.BOOLEAN_FALSE -> begin(EncodingCodes.BOOLEAN).writeBoolean(false);
            case EncodingCodes.SMALLINT -> begin(EncodingCodes.INT).writeInt(in.readByte());
            case EncodingCodes.SMALLLONG -> begin(EncodingCodes.LONG).writeLong(in.readByte());
            case EncodingCodes.CHAR -> begin(type).writeChar(character(in.readInt()));
            case EncodingCodes.VBIN8 -> out.writeBinary(OpenWireValues.BYTES, in, in.readUnsignedByte());
            case EncodingCodes.VBIN32 -> out.writeBinary(OpenWireValues.BYTES, in, in.readInt());
            default -> {
                if (AMQP_TYPES.contains(type)) {
                    BodyEncoder.copy(in, OpenWireValues.widthOf(AMQP_TYPES.indexOf(type)), begin(type));
                } else {
                    new OpenWireValues(in, out).textFrom(TextEncoding.AMQP, textLength(type));
                }
            }
        }
    }

    private BodyEncoder begin(byte type) throws IOException {
        out.writeByte(AMQP_TYPES.indexOf(type));
        return out;
    }

    private int textLength(byte type) throws IOException {
        return switch (type) {
            case EncodingCodes.STR8 -> in.readUnsignedByte();
            case EncodingCodes.STR32 -> in.readInt();
            default -> throw OpenWireValues.unsupported(type);
        };
    }

    private static int character(int codePoint) throws IOException {
        if (!Character.isBmpCodePoint(codePoint)) {
            throw OpenWireValues.unsupported(EncodingCodes.CHAR);
        }
        return codePoint;
    }

    private static void requireCount(int count) throws IOException {
        if (count < 0 || count > VALUES_MAX) {
            throw new IOException("the body has " + count + " or more values; allowed: 0 to " + VALUES_MAX);
        }
    }
}
