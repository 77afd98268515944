/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import java.nio.ByteBuffer;

/**
 * The size of a node's Raft log, which grows while the node retains it for a snapshot transfer.
 *
 * @param spareBytes the disk space that the node can still fill before it rejects producers
 */
public record RetainedLog(long bytes, long spareBytes) {
    /** Returns whether the log has taken more than half of the space that was available to it. */
    boolean isAtRisk() {
        return bytes > spareBytes;
    }

    byte[] encode() {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(bytes)
                .putLong(spareBytes)
                .array();
    }

    static RetainedLog decode(byte[] response) {
        var in = ByteBuffer.wrap(response);
        return new RetainedLog(in.getLong(), in.getLong());
    }
}
