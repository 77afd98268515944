/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import java.util.List;
import org.apache.activemq.artemis.core.remoting.impl.netty.HAProxyMessageEnforcer;
import org.apache.activemq.artemis.utils.SocketAddressUtil;

/**
 * Requires a PROXY header from a trusted proxy, and rejects one from any other source. The first bytes decide, because
 * Netty's decoder would wait for more than some clients send.
 */
final class ProxyHeaderDetector extends ByteToMessageDecoder {
    private static final int SIGNATURE_BYTES = 4;

    /** The limit for the optional fields of a version 2 header. */
    private static final int EXTENSION_BYTES_MAX = 16 << 10;

    private final boolean isFromProxy;
    private final String acceptor;
    private final ThrottledLog log;
    private final Runnable onDirectClient;

    ProxyHeaderDetector(boolean isFromProxy, String acceptor, ThrottledLog log, Runnable onDirectClient) {
        this.isFromProxy = isFromProxy;
        this.acceptor = acceptor;
        this.log = log;
        this.onDirectClient = onDirectClient;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> output) {
        if (input.readableBytes() < SIGNATURE_BYTES) {
            return;
        }
        if (HAProxyMessageEnforcer.isProxyProtocol(input) != isFromProxy) {
            input.skipBytes(input.readableBytes());
            reject(context);
        } else if (isFromProxy) {
            context.pipeline().addAfter(context.name(), null, new HeaderTrimmer());
            context.pipeline().replace(this, null, new HAProxyMessageDecoder(EXTENSION_BYTES_MAX));
        } else {
            onDirectClient.run();
            context.pipeline().remove(this);
        }
    }

    private void reject(ChannelHandlerContext context) {
        var source = SocketAddressUtil.toString(context.channel().remoteAddress());
        if (isFromProxy) {
            log.warn(
                    "Closed the connection from {} to acceptor '{}': it sent no PROXY header, which"
                            + " proxyProtocolEnabled=true requires from this source",
                    source,
                    acceptor);
        } else {
            log.warn(
                    "Closed the connection from {} to acceptor '{}': it sent a PROXY header, but is not listed in "
                            + TrustedProxies.OPTION,
                    source,
                    acceptor);
        }
        var _ = context.close();
    }

    /** Removes the header from the buffer that it shares with the client's data, which Artemis expects at index 0. */
    private static final class HeaderTrimmer extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof ByteBuf bytes) {
                context.fireChannelRead(bytes.slice());
                context.pipeline().remove(this);
            } else {
                context.fireChannelRead(message);
            }
        }
    }
}
