/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import java.util.Optional;

/** Reads the {@code login} header of a STOMP client's first frame. The client waits for nothing before it sends that. */
final class StompOpening implements Opening {
    private static final String LOGIN = "login:";

    private final HeaderBlock headers = new HeaderBlock();

    @Override
    public Optional<String> read(ByteBuf input, ByteBuf replay, ByteBuf responses) {
        return headers.peek(input)
                .map(block -> new String(block.getBytes(ISO_8859_1), UTF_8)
                        .lines()
                        .filter(line -> line.startsWith(LOGIN))
                        .map(line -> line.substring(LOGIN.length()).strip())
                        .findFirst()
                        .orElse(""));
    }
}
