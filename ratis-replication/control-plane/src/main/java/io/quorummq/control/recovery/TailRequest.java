/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * Asks a shard's leader for the entries after an index. With no bytes, it asks only how many are waiting.
 *
 * @param lastWrite the time of the reader's last write or 0, if its history is to be verified
 */
record TailRequest(String reader, long afterIndex, int bytesMax, OptionalLong lastWrite) {
    /** Precedes {@link #lastWrite}, which precedes the rest of the request. */
    private static final long VERIFIED = Long.MIN_VALUE;

    byte[] encode() {
        var name = reader.getBytes(UTF_8);
        var out = ByteBuffer.allocate((lastWrite.isPresent() ? 3 : 1) * Long.BYTES + Integer.BYTES + name.length);
        lastWrite.ifPresent(millis -> out.putLong(VERIFIED).putLong(millis));
        return out.putLong(afterIndex).putInt(bytesMax).put(name).array();
    }

    static TailRequest decode(byte[] request) {
        var in = ByteBuffer.wrap(request);
        var lastWrite = in.getLong(0) == VERIFIED
                ? OptionalLong.of(in.position(Long.BYTES).getLong())
                : OptionalLong.empty();
        var afterIndex = in.getLong();
        var bytesMax = in.getInt();
        return new TailRequest(UTF_8.decode(in).toString(), afterIndex, bytesMax, lastWrite);
    }
}
