/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the login of one connection in any protocol. It checks no password, and leaves all errors to the engine.
 * The class is not thread-safe.
 */
public final class LoginScanner {
    /** A client that sends more than this before its login is treated as anonymous. */
    static final int BYTES_MAX = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(LoginScanner.class);

    private final ByteBuf input = Unpooled.buffer(0);
    private final ByteBuf replay = Unpooled.buffer(0);
    private final Opening opening;

    public LoginScanner(OpeningSettings settings) {
        opening = new DetectedOpening(header -> {
            if (header.startsWith("GET ")) {
                return Optional.of(new WebSocketOpening(settings));
            }
            if (header.startsWith("POST ")) {
                return Optional.of(new HttpTunnelOpening(settings));
            }
            return ClientProtocol.ofHeader(header).flatMap(protocol -> openingOf(protocol, settings));
        });
    }

    static Optional<Opening> openingOf(ClientProtocol protocol, OpeningSettings settings) {
        if (!settings.acceptor().serves(protocol.name())) {
            return Optional.empty();
        }
        return switch (protocol) {
            case CORE -> Optional.of(new CoreOpening(settings));
            case AMQP -> Optional.of(new AmqpOpening(settings));
            case OPENWIRE -> settings.acceptor().openWireGreeting().map(OpenWireOpening::new);
            case STOMP -> Optional.of(new StompOpening());
            case MQTT -> Optional.of(new MqttOpening());
            case AMQP_0 -> Optional.empty();
        };
    }

    /**
     * Consumes the client's next bytes.
     *
     * @param responses receives the bytes to send to the client
     * @return empty if more bytes are needed, or else the login, which may be {@link PresentedLogin#NONE}
     */
    public Optional<PresentedLogin> read(ByteBuf bytes, ByteBuf responses) {
        input.discardReadBytes().writeBytes(bytes);
        try {
            var login = opening.read(input, replay, responses);
            return login.isEmpty() && replay.readableBytes() + input.readableBytes() > BYTES_MAX
                    ? Opening.NO_LOGIN
                    : login;
        } catch (RuntimeException | InternalError e) {
            // Artemis reports invalid UTF-8 with an InternalError.
            LOG.debug("Failed to decode the first bytes of a connection", e);
            return Opening.NO_LOGIN;
        }
    }

    /** Returns whether the client may now send only heartbeats for a long time, until its application logs in. */
    public boolean mayIdle() {
        return opening.mayIdle();
    }

    /**
     * Ends the scan, and returns the bytes with which the engine must start.
     *
     * @param pipeline receives, from the socket's side to the engine's, the handlers that hide the replay from the client
     */
    public ByteBuf finish(Consumer<ChannelHandler> pipeline) {
        replay.writeBytes(input);
        input.discardReadBytes().capacity(0);
        opening.replayHandlers(replay).forEach(pipeline);
        var bytes = Unpooled.copiedBuffer(replay);
        replay.clear().capacity(0);
        return bytes;
    }

    /** Returns the bytes to send before closing a connection whose login no engine can serve. */
    public ByteBuf refusal() {
        return opening.refusal();
    }
}
