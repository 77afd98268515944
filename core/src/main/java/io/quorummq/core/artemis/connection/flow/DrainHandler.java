/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Separates a draining connection from its socket, first the input and then the output. It is the first handler of the
 * pipeline, so it works alike with TLS, WebSocket and every protocol. Input is read and discarded, because closing a socket with
 * unread input resets the connection, which discards responses.
 */
final class DrainHandler extends ChannelDuplexHandler {
    private static final Logger LOG = LoggerFactory.getLogger(DrainHandler.class);

    private final ProtocolInput input;
    private @Nullable ChannelHandlerContext socket;
    private Stage stage = Stage.READING;
    private boolean hasWritten;
    private boolean hasDiscarded;
    private volatile boolean hidesClose;

    private enum Stage {
        READING,
        RESPONDING,
        ENDING,
        ENDED
    }

    DrainHandler(ProtocolInput input) {
        this.input = input;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        socket = context;
    }

    /** Keeps the close of the socket from the other handlers. May be called on any thread. */
    void hideClose() {
        hidesClose = true;
    }

    boolean hidesClose() {
        return hidesClose;
    }

    /** Starts to discard the input unless that would divide a request, and returns whether it is being discarded. */
    boolean tryDiscardInput() {
        if (!input.isRequestIncomplete()) {
            discardInput();
        }
        return stage != Stage.READING;
    }

    void discardInput() {
        if (stage == Stage.READING) {
            stage = Stage.RESPONDING;
        }
    }

    /** Returns whether the socket has accepted all output. */
    boolean flushOutput() {
        // A client may be blocked in a write, and read only afterward.
        var unsent = socket().read().channel().flush().unsafe().outboundBuffer();
        return unsent != null && unsent.totalPendingWriteBytes() == 0;
    }

    /** Sends the close notification of TLS and the end of the stream, and leaves it to the peer to close. */
    void endOutput() {
        stage = Stage.ENDING;
        var _ = socket().channel().close();
    }

    boolean hasWritten() {
        return hasWritten;
    }

    boolean hasDiscarded() {
        return hasDiscarded;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object data) {
        if (tryDiscardInput()) {
            hasDiscarded = true;
            input.keepAlive();
            ReferenceCountUtil.release(data);
        } else {
            context.fireChannelRead(data);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
        if (stage != Stage.READING) {
            context.read();
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object data, ChannelPromise promise) {
        if (stage == Stage.ENDED) {
            ReferenceCountUtil.release(data);
            promise.trySuccess();
        } else {
            hasWritten |= !(data instanceof ByteBuf bytes) || bytes.isReadable();
            var _ = context.write(data, promise);
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (stage == Stage.ENDING) {
            stage = Stage.ENDED;
            var _ = ((DuplexChannel) context.channel()).shutdownOutput(promise);
            context.read();
        } else {
            var _ = context.close(promise);
        }
    }

    /** Netty closes a broken socket by itself. TLS also reports each heartbeat that follows the end of the output. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        LOG.debug("The draining connection {} failed", context.channel(), failure);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!hidesClose) {
            context.fireChannelInactive();
        }
    }

    private ChannelHandlerContext socket() {
        return Objects.requireNonNull(socket, "the handler is not in a pipeline");
    }
}
