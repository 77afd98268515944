/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Continues with the core opening inside the POST requests of a client that sets {@code httpEnabled}. */
final class HttpTunnelOpening implements Opening {
    private final Opening inner;
    private final ByteBuf innerInput = Unpooled.buffer(0);
    private HeaderBlock nextHead = new HeaderBlock();
    private int bodyBytes;

    /** The head of the request whose body has not yet arrived. */
    private @Nullable HttpHead head;

    HttpTunnelOpening(OpeningSettings settings) {
        inner = new DetectedOpening(header -> ClientProtocol.ofHeader(header)
                .filter(protocol -> protocol == ClientProtocol.CORE)
                .flatMap(protocol -> LoginScanner.openingOf(protocol, settings)));
    }

    @Override
    public Optional<PresentedLogin> read(ByteBuf input, ByteBuf replay, ByteBuf responses) {
        for (ByteBuf request; (request = peekRequest(input)) != null; ) {
            if (request.getByte(0) == 'G') {
                // An idle client polls with GET, which needs no response.
                input.skipBytes(request.readableBytes());
                continue;
            }
            var startsPacket = !innerInput.isReadable();
            var innerReplay = Unpooled.buffer(0);
            var innerResponses = Unpooled.buffer(0);
            innerInput.discardReadBytes().writeBytes(request, request.readableBytes() - bodyBytes, bodyBytes);
            var login = inner.read(innerInput, innerReplay, innerResponses);
            var isSettled = startsPacket
                    && !innerInput.isReadable()
                    && !innerReplay.isReadable()
                    && innerResponses.isReadable();
            responses.writeBytes(responseWith(innerResponses));
            input.skipBytes(request.readableBytes());
            if (!isSettled) {
                replay.writeBytes(request);
            }
            if (login.isPresent()) {
                return login;
            }
        }
        return Optional.empty();
    }

    /** Returns the next request without consuming it, or null if it is incomplete. */
    private @Nullable ByteBuf peekRequest(ByteBuf input) {
        if (head == null) {
            head = nextHead.peek(input).map(HttpHead::new).orElse(null);
            if (head == null) {
                return null;
            }
            nextHead = new HeaderBlock();
            bodyBytes = head.text().startsWith("GET ")
                    ? 0
                    : Integer.parseInt(head.values("Content-Length").get(0));
            if (bodyBytes < 0 || bodyBytes > LoginScanner.BYTES_MAX) {
                throw new IllegalArgumentException(
                        "Content-Length is " + bodyBytes + "; allowed: 0 to " + LoginScanner.BYTES_MAX);
            }
        }
        var bytes = head.text().length() + bodyBytes;
        if (!input.isReadable(bytes)) {
            return null;
        }
        head = null;
        return input.slice(input.readerIndex(), bytes);
    }

    private static ByteBuf responseWith(ByteBuf body) {
        var head = "HTTP/1.1 200 OK\r\ncontent-length: " + body.readableBytes() + "\r\n\r\n";
        return body.isReadable()
                ? Unpooled.wrappedBuffer(Unpooled.wrappedBuffer(head.getBytes(ISO_8859_1)), body)
                : Unpooled.EMPTY_BUFFER;
    }

    @Override
    public boolean mayIdle() {
        return inner.mayIdle();
    }

    @Override
    public ByteBuf refusal() {
        return responseWith(inner.refusal());
    }
}
