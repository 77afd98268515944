/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Thrown when a shard no longer has the entries that a reader has received from it. */
public final class HistoryDivergedException extends IOException {
    private static final long serialVersionUID = 1;

    /** Begins a response, in place of the type of an {@link ArchiveRecord}. */
    private static final byte RESPONSE = -1;

    private final int shard;

    public HistoryDivergedException(int shard) {
        super("shard " + shard + " of the source has gone back in time, as after a return to a snapshot of its disks");
        this.shard = shard;
    }

    int shard() {
        return shard;
    }

    /** Returns the response that takes the place of a {@link LogBatch}. */
    public byte[] encode() {
        return new byte[] {RESPONSE, (byte) shard};
    }

    static void throwIfIn(ByteBuffer response) throws HistoryDivergedException {
        if (response.remaining() == 2 && response.get(response.position()) == RESPONSE) {
            throw new HistoryDivergedException(response.get(response.position() + 1));
        }
    }
}
