/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import java.util.List;
import java.util.Optional;

/** The server's side of one connection's first exchanges in one protocol, up to the frame that holds the login. */
interface Opening {
    /** The result for a client that presents no login, or whose bytes only an engine can judge. */
    Optional<PresentedLogin> NO_LOGIN = Optional.of(PresentedLogin.NONE);

    /**
     * Continues with the bytes that have arrived. The engine later receives {@code replay}, followed by the unread part
     * of {@code input}, so a frame is consumed only after it has been decoded.
     *
     * @param replay receives the consumed frames that the engine must see
     * @param responses receives the bytes to send to the client now
     * @return the login, or empty if more bytes are needed
     * @throws RuntimeException if the bytes cannot be decoded
     */
    Optional<PresentedLogin> read(ByteBuf input, ByteBuf replay, ByteBuf responses);

    /** Returns whether the client may now send only heartbeats for a long time, until its application logs in. */
    default boolean mayIdle() {
        return false;
    }

    /** Returns what the engine will send although the client has already received it. */
    default Optional<RepeatedOutput> repeatedOutput() {
        return Optional.empty();
    }

    /**
     * Returns the handlers that hide the replay from the client, and that remove themselves afterward. They may take
     * bytes from the end of the replay to pass them on later.
     */
    default List<ChannelHandler> replayHandlers(ByteBuf replay) {
        return repeatedOutput().stream()
                .<ChannelHandler>map(repeated -> new RepeatedOutputFilter(repeated, () -> {}))
                .toList();
    }

    /** Returns the bytes to send before closing a connection whose login no engine can serve. */
    default ByteBuf refusal() {
        return Unpooled.EMPTY_BUFFER;
    }
}
