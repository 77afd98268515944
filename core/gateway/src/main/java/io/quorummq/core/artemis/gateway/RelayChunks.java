/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.function.BooleanSupplier;

/**
 * The format of the leader's output after {@link RelayResponse#ACCEPTED_WITH_CHUNKS}. Each chunk has a header of four
 * bytes. Its highest bit says whether the client is streaming, and the others give the length of the data that follows.
 */
final class RelayChunks {
    private static final int STREAMING = Integer.MIN_VALUE;

    private RelayChunks() {}

    /** Turns each write of the leader into a chunk. */
    static final class Encoder extends ChannelOutboundHandlerAdapter {
        private final BooleanSupplier isStreaming;

        Encoder(BooleanSupplier isStreaming) {
            this.isStreaming = isStreaming;
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            var length = ((ByteBuf) message).readableBytes();
            if (length > 0) {
                var header = length | (isStreaming.getAsBoolean() ? STREAMING : 0);
                var unusedHeader =
                        context.write(context.alloc().ioBuffer(Integer.BYTES).writeInt(header));
            }
            var _ = context.write(message, promise);
        }
    }

    /** Removes the headers. It passes data on as it arrives, so the size of a chunk costs no memory. */
    static final class Decoder extends ChannelInboundHandlerAdapter {
        private int header;
        private int headerBytes;
        private int dataBytesLeft;
        private boolean isStreaming;

        /** Returns what the last header said about the client. */
        boolean isStreaming() {
            return isStreaming;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var input = (ByteBuf) message;
            try {
                while (input.isReadable()) {
                    if (dataBytesLeft == 0) {
                        readHeaderByte(input);
                    } else {
                        var count = Math.min(dataBytesLeft, input.readableBytes());
                        dataBytesLeft -= count;
                        context.fireChannelRead(input.readRetainedSlice(count));
                    }
                }
            } finally {
                input.release();
            }
        }

        private void readHeaderByte(ByteBuf input) {
            header = (header << Byte.SIZE) | input.readUnsignedByte();
            headerBytes = (headerBytes + 1) % Integer.BYTES;
            if (headerBytes == 0) {
                isStreaming = (header & STREAMING) != 0;
                dataBytesLeft = header & ~STREAMING;
            }
        }
    }
}
