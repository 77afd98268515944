/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.nio.ByteBuffer;

/** A position in the Raft log: an index, and the term in which the entry at that index was written. */
public record LogPosition(long term, long index) {
    /** The position before the first entry. */
    public static final LogPosition START = new LogPosition(0, -1);

    public LogPosition {
        if (term < 0 || index < -1) {
            throw new IllegalArgumentException("invalid log position (" + term + ", " + index + ");"
                    + " the Raft term must be at least 0 and the log index at least -1");
        }
    }

    /** Encodes this position for {@link #decode}. */
    public byte[] encode() {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(term).putLong(index).array();
    }

    /** Decodes the position at the start of another node's response. */
    public static LogPosition decode(ByteBuffer in) {
        return new LogPosition(in.getLong(), in.getLong());
    }

    @Override
    public String toString() {
        return "(t:" + term + ", i:" + index + ")";
    }
}
