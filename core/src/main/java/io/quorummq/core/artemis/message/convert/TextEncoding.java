/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UTFDataFormatException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.apache.activemq.artemis.api.core.SimpleString;

/** The forms that text has in the protocols, and the conversion between them in small pieces. */
enum TextEncoding {
    /** UTF-8 that must be valid. */
    AMQP {
        @Override
        String decode(byte[] bytes, int length) throws IOException {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, 0, length)).toString();
        }

        @Override
        byte[] encode(String text) {
            return SurrogateSanitizer.of(text).getBytes(UTF_8);
        }
    },
    /** UTF-8 in which invalid characters are replaced, for STOMP and MQTT. */
    UTF8 {
        @Override
        String decode(byte[] bytes, int length) {
            return new String(bytes, 0, length, UTF_8);
        }

        @Override
        byte[] encode(String text) {
            return text.getBytes(UTF_8);
        }
    },
    /** Java's modified UTF-8. */
    OPENWIRE {
        @Override
        String decode(byte[] bytes, int length) throws IOException {
            var sized = ByteBuffer.allocate(Short.BYTES + length)
                    .putShort((short) length)
                    .put(bytes, 0, length);
            try {
                return new DataInputStream(new ByteArrayInputStream(sized.array())).readUTF();
            } catch (UTFDataFormatException notFromJava) {
                return AMQP.decode(bytes, length);
            }
        }

        @Override
        byte[] encode(String text) throws IOException {
            var sized = new ByteArrayOutputStream();
            new DataOutputStream(sized).writeUTF(text);
            return Arrays.copyOfRange(sized.toByteArray(), Short.BYTES, sized.size());
        }

        // Each half of a surrogate pair has three bytes of its own.
        @Override
        int lastBoundary(byte[] piece) {
            var at = super.lastBoundary(piece);
            var isPairCut = piece[at - 3] == (byte) 0xed && (piece[at - 2] & 0xf0) == 0xa0;
            return isPairCut ? at - 3 : at;
        }
    },
    /** Java's characters, with the low byte first. */
    CORE {
        @Override
        String decode(byte[] bytes, int length) {
            return ByteBuffer.wrap(bytes, 0, length)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .asCharBuffer()
                    .toString();
        }

        @Override
        byte[] encode(String text) {
            return SimpleString.of(text).getData();
        }

        @Override
        int lastBoundary(byte[] piece) {
            var isPairCut = Character.isHighSurrogate((char) (piece[piece.length - 1] << Byte.SIZE));
            return piece.length - (isPairCut ? Character.BYTES : 0);
        }
    };

    /** Modified UTF-8 holds up to 64 KB, and a piece can triple. */
    static final int PIECE_BYTES = 16 << 10;

    private static final int CHARACTER_BYTES_MAX = 4;

    abstract String decode(byte[] bytes, int length) throws IOException;

    abstract byte[] encode(String text) throws IOException;

    /** Returns a position near the end of a full piece that is not inside a character. */
    int lastBoundary(byte[] piece) {
        for (var at = piece.length - 1; at >= piece.length - CHARACTER_BYTES_MAX; at--) {
            if ((piece[at] & 0xc0) != 0x80) {
                return at;
            }
        }
        return piece.length;
    }

    /** Reads a short text as a whole. */
    String readShort(DataInputStream in, int length) throws IOException {
        if (length < 0 || length > PIECE_BYTES) {
            throw new IOException("a string in the body has " + length + " bytes; allowed: 0 to " + PIECE_BYTES);
        }
        var bytes = new byte[length];
        in.readFully(bytes);
        return decode(bytes, length);
    }

    /** Converts a text of this many bytes. */
    void convert(DataInputStream in, long length, TextEncoding target, OutputStream out) throws IOException {
        read(in, length, piece -> out.write(target.encode(piece)));
    }

    /** Returns a text of this many bytes as a value for a {@link ValueWriter}. */
    Object readValue(DataInputStream in, int length) throws IOException {
        return length > PIECE_BYTES ? (ValueWriter.Text) sink -> read(in, length, sink) : readShort(in, length);
    }

    private void read(DataInputStream in, long length, Sink sink) throws IOException {
        var piece = new byte[BodyEncoder.pieceBytes(length, PIECE_BYTES)];
        var carried = 0;
        var left = length;
        while (left > 0) {
            var count = BodyEncoder.pieceBytes(left, piece.length - carried);
            in.readFully(piece, carried, count);
            left -= count;
            var end = left == 0 ? carried + count : lastBoundary(piece);
            sink.write(decode(piece, end));
            carried += count - end;
            System.arraycopy(piece, end, piece, 0, carried);
        }
    }

    /** Takes a text in pieces. */
    interface Sink {
        void write(String piece) throws IOException;
    }
}
