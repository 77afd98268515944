/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import java.util.Optional;

/** Reads the login from the headers of a STOMP client's first frame. The client waits for nothing before it sends that. */
final class StompOpening implements Opening {
    private final HeaderBlock headers = new HeaderBlock();

    @Override
    public Optional<PresentedLogin> read(ByteBuf input, ByteBuf replay, ByteBuf responses) {
        return headers.peek(input)
                .map(block -> new String(block.getBytes(ISO_8859_1), UTF_8))
                .map(block -> new PresentedLogin(value("login:", block), value("passcode:", block)));
    }

    /** The engine drops the spaces before a value, but not those after it. */
    private static String value(String header, String block) {
        return block.lines()
                .filter(line -> line.startsWith(header))
                .map(line -> line.substring(header.length()).stripLeading())
                .findFirst()
                .orElse("");
    }
}
