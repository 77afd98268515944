/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import io.quorummq.core.thread.BackgroundTasks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server end of a connection of {@link LinkTransport}, which carries plain frames between nodes instead of gRPC. It
 * decodes request frames and writes the responses.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Any failure closes the connection, which the client notices.
final class LinkServerHandler extends ByteToMessageDecoder {
    /** The read timeout. It exceeds the interval between two heartbeats at the longest election timeout. */
    static final int SILENCE_SECONDS_MAX = 120;

    private static final Logger LOG = LoggerFactory.getLogger(LinkServerHandler.class);

    private final LinkTransport.LinkService service;
    private final Executor inOrder = MoreExecutors.newSequentialExecutor(InlineCallExecutorSupplier.forEntries());
    private byte @Nullable [] frame;
    private int filled;

    LinkServerHandler(LinkTransport.LinkService service) {
        this.service = service;
    }

    /**
     * Reads a frame directly into the array that the Raft log retains. Netty's own frame decoder would copy each frame
     * twice.
     */
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws IOException {
        if (frame == null) {
            if (in.readableBytes() < Integer.BYTES) {
                return;
            }
            frame = LinkClient.allocateFrame(in.readInt());
            filled = 0;
        }
        var bytes = frame;
        var part = Math.min(in.readableBytes(), bytes.length - filled);
        in.readBytes(bytes, filled, part);
        filled += part;
        if (filled == bytes.length) {
            frame = null;
            inOrder.execute(() -> serve(context, bytes));
        }
    }

    private void serve(ChannelHandlerContext context, byte[] request) {
        if (!context.channel().isActive()) {
            return;
        }
        try {
            BackgroundTasks.whenDone(service.handle(request), (answer, failure) -> {
                if (failure == null) {
                    context.writeAndFlush(framed(answer), context.voidPromise());
                } else {
                    exceptionCaught(context, failure);
                }
            });
        } catch (IOException | RuntimeException e) {
            exceptionCaught(context, e);
        }
    }

    private static ByteBuf framed(MessageLite answer) {
        var bytes = answer.toByteArray();
        return Unpooled.wrappedBuffer(ByteBuffer.allocate(Integer.BYTES + bytes.length)
                .putInt(bytes.length)
                .put(bytes)
                .array());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        LOG.debug("Closing the replication link from {}", context.channel().remoteAddress(), failure);
        context.close();
    }
}
