/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.store.ApplyResult;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A committed Raft log entry that is replayed over a backup's copy of the files.
 *
 * @param data the encoded file operations, or an empty buffer if the entry does not affect the files
 */
record CommittedEntry(LogPosition position, ByteBuffer data) {
    private static final Logger LOG = LoggerFactory.getLogger(CommittedEntry.class);
    private static final int HEADER_BYTES = 2 * Long.BYTES + Integer.BYTES;

    void applyTo(Store store) {
        if (!data.hasRemaining()) {
            store.skip(position);
        } else if (store.apply(position, Entry.decode(data.duplicate())) instanceof ApplyResult.Dropped dropped) {
            LOG.debug("Entry {} is dropped in the backup copy as well: {}", position.index(), dropped);
        }
    }

    int encodedBytes() {
        return HEADER_BYTES + data.remaining();
    }

    void encodeTo(ByteBuffer out) {
        out.put(position.encode()).putInt(data.remaining()).put(data.duplicate());
    }

    /** Decodes the entry at the buffer's position, and advances past it. */
    static CommittedEntry decode(ByteBuffer in) {
        var position = LogPosition.decode(in);
        var length = in.getInt();
        var data = in.slice(in.position(), length);
        in.position(in.position() + length);
        return new CommittedEntry(position, data);
    }
}
