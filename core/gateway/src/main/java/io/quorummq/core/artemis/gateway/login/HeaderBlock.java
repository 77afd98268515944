/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import java.util.Optional;

/** Finds the lines of a STOMP frame or an HTTP message up to the first empty one. It scans each byte only once. */
final class HeaderBlock {
    private int scannedBytes;
    private boolean isLineEmpty;

    /**
     * Returns the block with its empty line, at one character per byte, or empty if it is incomplete. Consumes nothing.
     * Must not be called again after it has returned the block.
     */
    Optional<String> peek(ByteBuf input) {
        while (scannedBytes < input.readableBytes()) {
            var next = input.getByte(input.readerIndex() + scannedBytes++);
            if (next == '\n' && isLineEmpty) {
                return Optional.of(input.toString(input.readerIndex(), scannedBytes, ISO_8859_1));
            }
            isLineEmpty = next == '\n' || (isLineEmpty && next == '\r');
        }
        return Optional.empty();
    }
}
