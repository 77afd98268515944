/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.qpid.proton.codec.EncodingCodes;

/**
 * Converts a map or list of JMS types from OpenWire to AMQP, one value at a time. {@link OpenWireValues} covers the way to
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
            valueToAmqp(in.readUnsignedByte());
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

    static void requireCount(int count) throws IOException {
        if (count < 0 || count > VALUES_MAX) {
            throw new IOException("the body has " + count + " or more values; allowed: 0 to " + VALUES_MAX);
        }
    }
}
