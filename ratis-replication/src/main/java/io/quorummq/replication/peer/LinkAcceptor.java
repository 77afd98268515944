/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.socket.SocketOwners;
import io.quorummq.core.socket.SocketOwners.UntrustedUserException;
import java.time.Duration;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes connections of {@link LinkTransport} from gRPC connections by their first bytes, and takes them over from gRPC.
 * Without TLS, it first rejects the callers of other {@linkplain SocketOwners local users}.
 */
final class LinkAcceptor implements ProtocolNegotiator {
    private static final Logger LOG = LoggerFactory.getLogger(LinkAcceptor.class);

    private final LogLimiter rejections = new LogLimiter(Duration.ofMinutes(1), System::nanoTime);
    private final @Nullable SslContext tls;
    private final LinkTransport.@Nullable LinkService service;
    private final ProtocolNegotiator grpc;

    /** Without a service, the port serves only gRPC. */
    LinkAcceptor(@Nullable SslContext tls, LinkTransport.@Nullable LinkService service) {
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
        private boolean isTrusted = tls != null;
        private boolean isChecking;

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
            if (!context.channel().isOpen()) {
                in.skipBytes(in.readableBytes());
                return;
            }
            if (!isTrusted) {
                checkCaller(context);
                return;
            }
            if (service != null && in.getLong(in.readerIndex()) == LinkTransport.GREETING) {
                // A client sends nothing more until it has the reply.
                in.skipBytes(in.readableBytes());
                accept(context, service);
            } else {
                context.pipeline().addAfter(context.name(), null, grpc.newHandler(http2));
                context.fireUserEventTriggered(begin);
            }
            context.pipeline().remove(this);
        }

        /** The decoder would request more data, although reading is paused. */
        @Override
        public void channelReadComplete(ChannelHandlerContext context) throws Exception {
            if (!isChecking) {
                super.channelReadComplete(context);
            }
        }

        private void checkCaller(ChannelHandlerContext context) {
            if (!isChecking) {
                isChecking = true;
                var channel = context.channel();
                channel.config().setAutoRead(false);
                var _ = SocketOwners.checkPeer(channel.localAddress(), channel.remoteAddress())
                        .whenCompleteAsync((done, failure) -> resume(context, failure), context.executor());
            }
        }

        private void resume(ChannelHandlerContext context, @Nullable Throwable failure) {
            if (failure == null) {
                isTrusted = true;
                isChecking = false;
                context.channel().config().setAutoRead(true);
                // Decodes the bytes that have waited.
                context.pipeline().fireChannelRead(Unpooled.EMPTY_BUFFER).fireChannelReadComplete();
                return;
            }
            if (failure instanceof UntrustedUserException && rejections.allows()) {
                LOG.warn("Rejected a connection to the peer port: {}", failure.getMessage());
            } else {
                LOG.debug("Failed to identify a caller of the peer port", failure);
            }
            var _ = context.close();
        }

        @SuppressWarnings("FutureReturnValueIgnored") // A client that does not receive the greeting disconnects.
        private void accept(ChannelHandlerContext context, LinkTransport.LinkService links) {
            var pipeline = context.pipeline();
            // Remove gRPC's handler, which would close the link for not completing an HTTP/2 handshake in time.
            pipeline.removeLast();
            context.writeAndFlush(Unpooled.copyLong(LinkTransport.GREETING));
            if (tls != null) {
                pipeline.addLast(tls.newHandler(context.alloc()));
            }
            pipeline.addLast(
                    new ReadTimeoutHandler(LinkServerHandler.SILENCE_SECONDS_MAX), new LinkServerHandler(links));
            var link = context.channel();
            var portClosed = link.parent().closeFuture();
            ChannelFutureListener closing = closed -> link.close();
            portClosed.addListener(closing);
            link.closeFuture().addListener(closed -> portClosed.removeListener(closing));
        }
    }
}
