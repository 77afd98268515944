/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/**
 * A WebSocket frame (RFC 6455). Netty's decoder would keep the bytes of an incomplete frame, which must reach the engine.
 *
 * @param payload the unmasked payload
 */
record WebSocketFrame(boolean isFinal, int opcode, ByteBuf payload) {
    static final int BINARY = 2;
    static final int CLOSE = 8;
    static final int PING = 9;
    static final int PONG = 10;

    private static final int HIGH_BIT = 0x80;
    private static final int OPCODE_BITS = 0x0F;
    private static final int MASK_BYTES = 4;
    private static final int SHORT_LENGTH = 126;
    private static final int LONG_LENGTH = 127;

    /**
     * Consumes a frame, or returns null if it is incomplete.
     *
     * @throws IllegalArgumentException if the frame is too large
     */
    static @Nullable WebSocketFrame read(ByteBuf input) {
        if (!input.isReadable(2)) {
            return null;
        }
        var frame = input.slice();
        var first = frame.readUnsignedByte();
        var second = frame.readUnsignedByte();
        long length = second & ~HIGH_BIT;
        var lengthBytes = length == LONG_LENGTH ? Long.BYTES : length == SHORT_LENGTH ? Short.BYTES : 0;
        var mask = new byte[(second & HIGH_BIT) == 0 ? 0 : MASK_BYTES];
        if (frame.readableBytes() < lengthBytes + mask.length) {
            return null;
        }
        if (lengthBytes > 0) {
            length = lengthBytes == Long.BYTES ? frame.readLong() : frame.readUnsignedShort();
        }
        if (length < 0 || length > LoginScanner.BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a WebSocket frame has " + length + " bytes; allowed: up to " + LoginScanner.BYTES_MAX);
        }
        if (frame.readBytes(mask).readableBytes() < length) {
            return null;
        }
        var payload = ByteBufUtil.getBytes(frame.readSlice((int) length));
        for (var i = 0; mask.length > 0 && i < payload.length; i++) {
            payload[i] ^= mask[i % MASK_BYTES];
        }
        input.skipBytes(frame.readerIndex());
        return new WebSocketFrame((first & HIGH_BIT) != 0, first & OPCODE_BITS, Unpooled.wrappedBuffer(payload));
    }

    boolean isData() {
        return opcode < CLOSE;
    }

    /** Encodes the frame without a mask, as a server does. The payload must be shorter than 64 KB. */
    ByteBuf encode() {
        var frame = Unpooled.buffer().writeByte((isFinal ? HIGH_BIT : 0) | opcode);
        if (payload.readableBytes() < SHORT_LENGTH) {
            frame.writeByte(payload.readableBytes());
        } else {
            frame.writeByte(SHORT_LENGTH).writeShort(payload.readableBytes());
        }
        return frame.writeBytes(payload.slice());
    }
}
