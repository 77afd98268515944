/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * A generated message.
 *
 * @param encoded the bytes of an AMQP message, and empty for the other protocols
 * @param isNearLimit whether it may exceed a decoding limit, so that only AMQP consumers are sure to get it
 */
record Specimen(
        Wire sender, Content content, ByteBuffer encoded, boolean isCompressed, boolean isNearLimit, int delayMillis) {
    private static final int SHOWN_BYTES_MAX = 2000;

    boolean isDurable() {
        return Boolean.TRUE.equals(content.parts().get("durable"));
    }

    @Override
    public String toString() {
        var hex = HexFormat.of().formatHex(encoded.array(), 0, Math.min(encoded.limit(), SHOWN_BYTES_MAX));
        return (isCompressed ? "compressed " : "") + sender + " {" + content + "}"
                + (hex.isEmpty() ? "" : " in " + encoded.limit() + " bytes: " + hex);
    }
}
