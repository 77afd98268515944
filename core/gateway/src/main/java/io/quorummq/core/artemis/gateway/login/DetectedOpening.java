/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Waits for the bytes that identify a protocol, and then continues with the opening of that protocol. */
final class DetectedOpening implements Opening {
    private static final Opening UNKNOWN = (input, replay, responses) -> NO_LOGIN;

    private final Function<String, Optional<Opening>> byHeader;
    private Opening detected = UNKNOWN;
    private boolean hasHeader;

    DetectedOpening(Function<String, Optional<Opening>> byHeader) {
        this.byHeader = byHeader;
    }

    @Override
    public Optional<PresentedLogin> read(ByteBuf input, ByteBuf replay, ByteBuf responses) {
        if (!hasHeader && input.isReadable(ClientProtocol.HEADER_BYTES)) {
            hasHeader = true;
            detected = byHeader.apply(input.toString(input.readerIndex(), ClientProtocol.HEADER_BYTES, ISO_8859_1))
                    .orElse(UNKNOWN);
        }
        return hasHeader ? detected.read(input, replay, responses) : Optional.empty();
    }

    @Override
    public boolean mayIdle() {
        return detected.mayIdle();
    }

    @Override
    public Optional<RepeatedOutput> repeatedOutput() {
        return detected.repeatedOutput();
    }

    @Override
    public List<ChannelHandler> replayHandlers(ByteBuf replay) {
        return detected.replayHandlers(replay);
    }

    @Override
    public ByteBuf refusal() {
        return detected.refusal();
    }
}
