/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A converted body in small arrays. A fragmented heap may have no room for a large array even if half of it is free. */
final class BodyPieces extends OutputStream {
    static final int PIECE_BYTES = 64 << 10;

    private final List<byte[]> pieces = new ArrayList<>();
    private int size;

    private BodyPieces() {}

    static BodyPieces of(Source source) throws IOException {
        var body = new BodyPieces();
        try (var out = new BufferedOutputStream(body, PIECE_BYTES)) {
            source.writeTo(out);
        }
        return body;
    }

    static BodyPieces encode(BodyEncoder.Content content) throws IOException {
        return of(out -> BodyEncoder.encode(out, content));
    }

    DataInputStream open() {
        return new DataInputStream(new ByteBufInputStream(bufferBetween(new byte[0], new byte[0])));
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        pieces.add(Arrays.copyOfRange(bytes, offset, offset + length));
        size = Math.addExact(size, length);
    }

    int size() {
        return size;
    }

    /** Puts the marker and the present size before the content. */
    BodyPieces withSizePrefix(byte... marker) {
        return withPrefix(size, marker);
    }

    BodyPieces withPrefix(int number, byte... marker) {
        var prefix =
                ByteBuffer.allocate(marker.length + Integer.BYTES).put(marker).putInt(number);
        pieces.add(0, prefix.array());
        size += prefix.capacity();
        return this;
    }

    /** Returns the content between two other arrays, without copying it. */
    List<byte[]> between(byte[] before, byte[] after) {
        var all = new ArrayList<>(pieces);
        all.add(0, before);
        all.add(after);
        all.removeIf(piece -> piece.length == 0);
        return all;
    }

    ByteBuf bufferBetween(byte[] before, byte[] after) {
        return Unpooled.wrappedBuffer(Integer.MAX_VALUE, between(before, after).toArray(byte[][]::new));
    }

    /** Writes a body. */
    interface Source {
        void writeTo(OutputStream out) throws IOException;
    }
}
