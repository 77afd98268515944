/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFutureListener;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.timeout.ReadTimeoutHandler;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes connections of {@link LinkTransport} from gRPC connections by their first bytes, and takes them over from gRPC.
 */
final class LinkAcceptor implements ProtocolNegotiator {
    private final @Nullable SslContext tls;
    private final LinkTransport.LinkService service;
    private final ProtocolNegotiator grpc;

    LinkAcceptor(@Nullable SslContext tls, LinkTransport.LinkService service) {
        this.tls = tls;
        this.service = service;
        grpc = tls == null ? InternalProtocolNegotiators.serverPlaintext() : InternalProtocolNegotiators.serverTls(tls);
    }

    @Override
    public AsciiString scheme() {
        return grpc.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        return new LinkDetector(http2);
    }

    @Override
    public void close() {
        grpc.close();
    }

    private final class LinkDetector extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler http2;
        private @Nullable ProtocolNegotiationEvent begin;

        LinkDetector(GrpcHttp2ConnectionHandler http2) {
            this.http2 = http2;
        }

        /**
         * Closes a connection that was accepted just before the port closed. gRPC's command to close it is lost if it
         * is sent before the pipeline has a handler, and the server would then wait for the client to disconnect.
         */
        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // gRPC watches the channel's close future.
        public void handlerAdded(ChannelHandlerContext context) {
            if (!context.channel().parent().isOpen()) {
                context.close();
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
            if (event instanceof ProtocolNegotiationEvent negotiation) {
                begin = negotiation;
            } else {
                super.userEventTriggered(context, event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < Long.BYTES) {
                return;
            }
            if (in.getLong(in.readerIndex()) == LinkTransport.GREETING) {
                in.skipBytes(Long.BYTES);
                accept(context);
            } else {
                context.pipeline().addAfter(context.name(), null, grpc.newHandler(http2));
                context.fireUserEventTriggered(begin);
            }
            context.pipeline().remove(this);
        }

        @SuppressWarnings("FutureReturnValueIgnored") // A client that does not receive the greeting disconnects.
        private void accept(ChannelHandlerContext context) {
            var pipeline = context.pipeline();
            // Remove gRPC's handler, which would close the link for not completing an HTTP/2 handshake in time.
            pipeline.removeLast();
            context.writeAndFlush(Unpooled.copyLong(LinkTransport.GREETING));
            if (tls != null) {
                pipeline.addLast(tls.newHandler(context.alloc()));
            }
            pipeline.addLast(
                    new ReadTimeoutHandler(LinkServerHandler.SILENCE_SECONDS_MAX), new LinkServerHandler(service));
            var link = context.channel();
            var portClosed = link.parent().closeFuture();
            ChannelFutureListener closing = closed -> link.close();
            portClosed.addListener(closing);
            link.closeFuture().addListener(closed -> portClosed.removeListener(closing));
        }
    }
}
