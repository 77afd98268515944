/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.memory.ConversionMemory;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import org.apache.activemq.artemis.api.core.Message;

/** Writes values that start with their size without holding them in memory. A first pass measures them. */
final class BodyEncoder extends DataOutputStream {
    private final ArrayDeque<Integer> sizes;
    private final boolean isMeasuring;

    private BodyEncoder(OutputStream out, ArrayDeque<Integer> sizes, boolean isMeasuring) {
        super(out);
        this.sizes = sizes;
        this.isMeasuring = isMeasuring;
    }

    /** Runs the content twice. Nothing is written if it is malformed. */
    static void encode(OutputStream out, Content content) throws IOException {
        content.writeTo(new BodyEncoder(out, measure(content).sizes, false));
    }

    /** Runs the content without writing it. */
    static BodyEncoder measure(Content content) throws IOException {
        var measured = new BodyEncoder(OutputStream.nullOutputStream(), new ArrayDeque<>(), true);
        content.writeTo(measured);
        return measured;
    }

    /** Returns the size of a stored map or list in this form, or 0 if it cannot be converted in pieces. */
    static int sizeOfValues(Message message, Content values) {
        try {
            // A body that no consumer can get is not read.
            return StoredBody.length(message) > ConversionMemory.ofThisProcess().bytesMax()
                    ? 0
                    : measure(values).size();
        } catch (IOException | StackOverflowError malformedOrTooLarge) {
            return 0; // Decoding reports the reason.
        }
    }

    /** Copies exactly this many bytes. */
    static void copy(DataInputStream in, long length, OutputStream out) throws IOException {
        var piece = new byte[pieceBytes(length, BodyPieces.PIECE_BYTES)];
        for (var left = length; left > 0; left -= piece.length) {
            var count = pieceBytes(left, piece.length);
            in.readFully(piece, 0, count);
            out.write(piece, 0, count);
        }
    }

    static int pieceBytes(long length, int max) throws IOException {
        if (length < 0) {
            throw new IOException("a value in the body has the length " + length + "; allowed: 0 or more");
        }
        return (int) Math.min(length, max);
    }

    /** Returns the size of the value that {@link #writeSized} writes next. */
    int nextSize() {
        return isMeasuring ? 0 : sizes.element();
    }

    void writeBinary(int code, DataInputStream in, int length) throws IOException {
        writeByte(code);
        writeInt(length);
        copy(in, length, this);
    }

    void writeSized(BodyPieces.Source value) throws IOException {
        writeInt(nextSize());
        var start = size();
        value.writeTo(this);
        if (isMeasuring) {
            sizes.add(size() - start);
        } else {
            sizes.remove();
        }
    }

    /** Writes the same body each time. */
    interface Content {
        void writeTo(BodyEncoder out) throws IOException;
    }
}
