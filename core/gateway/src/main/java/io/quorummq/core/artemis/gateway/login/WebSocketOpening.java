/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Accepts a WebSocket upgrade, and continues with the AMQP, STOMP or MQTT opening inside the frames. */
final class WebSocketOpening implements Opening {
    private final OpeningSettings settings;
    private final HeaderBlock request = new HeaderBlock();
    private final Opening inner;
    private final ByteBuf innerInput = Unpooled.buffer(0);

    /** The length of the upgrade request at the start of the replay, or 0 until it has been answered. */
    private int requestBytes;

    WebSocketOpening(OpeningSettings settings) {
        this.settings = settings;
        inner = new DetectedOpening(header -> ClientProtocol.ofHeader(header)
                .filter(protocol -> protocol == ClientProtocol.AMQP
                        || protocol == ClientProtocol.STOMP
                        || protocol == ClientProtocol.MQTT)
                .flatMap(protocol -> LoginScanner.openingOf(protocol, settings)));
    }

    @Override
    public Optional<PresentedLogin> read(ByteBuf input, ByteBuf replay, ByteBuf responses) {
        if (requestBytes == 0) {
            var text = request.peek(input);
            if (text.isEmpty()) {
                return Optional.empty();
            }
            var upgrade = new WebSocketUpgrade(new HttpHead(text.get()));
            var response = upgrade.response(settings.acceptor()::serves);
            if (response.isEmpty()) {
                return NO_LOGIN;
            }
            responses.writeCharSequence(response.get(), ISO_8859_1);
            input.skipBytes(text.get().length());
            requestBytes = replay.writeCharSequence(upgrade.withoutExtensions(), ISO_8859_1);
        }
        var login = Optional.<PresentedLogin>empty();
        while (login.isEmpty()) {
            var start = input.readerIndex();
            var frame = WebSocketFrame.read(input);
            if (frame == null) {
                break;
            }
            if (frame.opcode() == WebSocketFrame.PING) {
                responses.writeBytes(new WebSocketFrame(true, WebSocketFrame.PONG, frame.payload()).encode());
                continue;
            }
            replay.writeBytes(input, start, input.readerIndex() - start);
            if (frame.isData()) {
                login = readInner(frame.payload(), responses);
            } else if (frame.opcode() == WebSocketFrame.CLOSE) {
                login = NO_LOGIN;
            }
        }
        return login;
    }

    /** The frames are replayed as they came, so the inner protocol's replay is not needed. */
    private Optional<PresentedLogin> readInner(ByteBuf payload, ByteBuf responses) {
        var innerResponses = Unpooled.buffer(0);
        try {
            return inner.read(innerInput.writeBytes(payload), Unpooled.buffer(0), innerResponses);
        } finally {
            if (innerResponses.isReadable()) {
                responses.writeBytes(new WebSocketFrame(true, WebSocketFrame.BINARY, innerResponses).encode());
            }
        }
    }

    /** The engine loses frames that arrive before it has answered the upgrade request. */
    @Override
    public List<ChannelHandler> replayHandlers(ByteBuf replay) {
        if (requestBytes == 0) {
            return List.of();
        }
        var frames = new DeferredInput(replay.copy(requestBytes, replay.readableBytes() - requestBytes));
        replay.writerIndex(requestBytes);
        var handlers = new ArrayList<ChannelHandler>();
        inner.repeatedOutput()
                .ifPresent(repeated -> handlers.add(new RepeatedOutputFilter(new FramedOutput(repeated), () -> {})));
        var response = new HeaderBlock();
        handlers.add(new RepeatedOutputFilter(
                output -> response.peek(output)
                        .map(text -> output.skipBytes(text.length()))
                        .orElse(null),
                frames::release));
        handlers.add(frames);
        return handlers;
    }

    /** A repetition inside WebSocket frames. The last of them may also carry new output. */
    private static final class FramedOutput implements RepeatedOutput {
        private final RepeatedOutput repeated;
        private final ByteBuf payloads = Unpooled.buffer(0);
        private final ByteBuf kept = Unpooled.buffer(0);

        FramedOutput(RepeatedOutput repeated) {
            this.repeated = repeated;
        }

        @Override
        public @Nullable ByteBuf skip(ByteBuf output) {
            for (WebSocketFrame frame; (frame = WebSocketFrame.read(output)) != null; ) {
                if (!frame.isData()) {
                    kept.writeBytes(frame.encode());
                    continue;
                }
                var rest = repeated.skip(payloads.writeBytes(frame.payload()));
                if (rest != null) {
                    if (rest.isReadable() || !frame.isFinal()) {
                        kept.writeBytes(new WebSocketFrame(frame.isFinal(), WebSocketFrame.BINARY, rest).encode());
                    }
                    return kept.writeBytes(output);
                }
            }
            return null;
        }
    }
}
