/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** The ways in which a frame's first four bytes give its length. */
enum Framing {
    /** The length does not count its own bytes, as in the core protocol and OpenWire. */
    BODY_LENGTH(Integer.BYTES),
    /** The length counts the whole frame, as in AMQP. */
    FRAME_LENGTH(0);

    private final int uncountedBytes;

    Framing(int uncountedBytes) {
        this.uncountedBytes = uncountedBytes;
    }

    /**
     * Returns the next frame, including its length, without consuming it. Returns null if it is incomplete.
     *
     * @throws IllegalArgumentException if the length is invalid or too large
     */
    @Nullable
    ByteBuf peek(ByteBuf input) {
        if (!input.isReadable(Integer.BYTES)) {
            return null;
        }
        var bytes = input.getUnsignedInt(input.readerIndex()) + uncountedBytes;
        if (bytes <= Integer.BYTES || bytes > LoginScanner.BYTES_MAX) {
            throw new IllegalArgumentException("a frame has " + bytes + " bytes; allowed: " + (Integer.BYTES + 1)
                    + " to " + LoginScanner.BYTES_MAX);
        }
        return input.isReadable((int) bytes) ? input.slice(input.readerIndex(), (int) bytes) : null;
    }

    /** Describes a repetition that consists of a header of fixed size and one frame. */
    RepeatedOutput firstFrameAfter(int headerBytes) {
        return output -> {
            var frame = output.isReadable(headerBytes + 1) ? peek(output.slice().skipBytes(headerBytes)) : null;
            return frame == null ? null : output.skipBytes(headerBytes + frame.readableBytes());
        };
    }
}
