/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.handshake;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.quorummq.core.artemis.gateway.login.ClientProtocol;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** Inspects the first bytes of a connection. It closes the connection if they belong to a disabled protocol, or else removes itself. */
final class ProtocolCheck extends ByteToMessageDecoder {
    /** The name under which Artemis adds the handler that unwraps WebSocket frames. */
    private static final String WEB_SOCKET_HANDLER = "websocket-handler";

    private static final int REQUEST_BYTES_MAX = 16 << 10;
    private static final Pattern SUBPROTOCOLS =
            Pattern.compile("^Sec-WebSocket-Protocol:(.*)$", Pattern.CASE_INSENSITIVE | Pattern.MULTILINE);

    private final DisabledProtocols disabled;
    private boolean isRejected;
    private boolean isRequestPassedOn;

    ProtocolCheck(DisabledProtocols disabled) {
        this.disabled = disabled;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object data) throws Exception {
        super.channelRead(context, data);
        if (isRequestPassedOn && context.pipeline().get(WEB_SOCKET_HANDLER) != null) {
            // A client need not name a subprotocol, so its first frame is checked too.
            context.pipeline().addAfter(WEB_SOCKET_HANDLER, null, new ProtocolCheck(disabled));
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> output) {
        if (!isRejected && input.readableBytes() >= ClientProtocol.HEADER_BYTES) {
            var header = text(input, ClientProtocol.HEADER_BYTES);
            if (header.startsWith("GET ")) {
                checkRequest(context, text(input, REQUEST_BYTES_MAX));
            } else {
                ClientProtocol.ofHeader(header)
                        .filter(disabled::contain)
                        .ifPresentOrElse(
                                protocol -> reject(context, protocol, protocol.rejection()),
                                () -> context.pipeline().remove(this));
            }
        }
        if (isRejected) {
            input.skipBytes(input.readableBytes());
        }
    }

    private void checkRequest(ChannelHandlerContext context, String request) {
        if (!request.contains("\r\n\r\n") && !request.contains("\n\n") && request.length() < REQUEST_BYTES_MAX) {
            return;
        }
        var offered = SUBPROTOCOLS
                .matcher(request)
                .results()
                .flatMap(header -> Arrays.stream(header.group(1).split(",", -1)))
                .flatMap(name -> ClientProtocol.ofSubprotocol(name.strip()).stream())
                .toList();
        if (offered.isEmpty() || !offered.stream().allMatch(disabled::contain)) {
            isRequestPassedOn = true;
            context.pipeline().remove(this);
            return;
        }
        var reason = offered.get(0) + " is not enabled on this port\n";
        reject(
                context,
                offered.get(0),
                "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Type: text/plain\r\nContent-Length: "
                        + reason.length() + "\r\n\r\n" + reason);
    }

    private void reject(ChannelHandlerContext context, ClientProtocol protocol, String response) {
        isRejected = true;
        disabled.warn(protocol, context.channel());
        var _ = context.channel()
                .writeAndFlush(Unpooled.copiedBuffer(response, StandardCharsets.ISO_8859_1))
                .addListener(ChannelFutureListener.CLOSE);
    }

    private static String text(ByteBuf input, int bytesMax) {
        return input.toString(
                input.readerIndex(), Math.min(bytesMax, input.readableBytes()), StandardCharsets.ISO_8859_1);
    }
}
