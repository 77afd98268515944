/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.store.ApplyResult;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A committed Raft log entry that is replayed over a copy of the files.
 *
 * @param data the encoded file operations, or an empty buffer if the entry does not affect the files
 */
public record CommittedEntry(LogPosition position, ByteBuffer data) {
    private static final Logger LOG = LoggerFactory.getLogger(CommittedEntry.class);
    private static final int HEADER_BYTES = 2 * Long.BYTES + Integer.BYTES;

    static CommittedEntry of(LogEntryProto entry) {
        var bytes = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
        var changesFiles = entry.hasStateMachineLogEntry() && !VerificationEntry.is(bytes);
        return new CommittedEntry(
                new LogPosition(entry.getTerm(), entry.getIndex()), changesFiles ? bytes : ByteBuffer.allocate(0));
    }

    /** Returns the cluster time at which the entry was written, or 0 if it does not affect the files. */
    public long clockMillis() {
        return data.hasRemaining() ? Entry.clockMillisOf(data) : 0;
    }

    public void applyTo(Store store) {
        if (!data.hasRemaining()) {
            store.skip(position);
        } else if (store.apply(position, Entry.decode(data.duplicate())) instanceof ApplyResult.Dropped dropped) {
            LOG.debug("Entry {} is dropped in the copy as well: {}", position.index(), dropped);
        }
    }

    public int encodedBytes() {
        return HEADER_BYTES + data.remaining();
    }

    public void encodeTo(ByteBuffer out) {
        out.put(position.encode()).putInt(data.remaining()).put(data.duplicate());
    }

    /** Decodes the entry at the buffer's position, and advances past it. */
    public static CommittedEntry decode(ByteBuffer in) {
        var position = LogPosition.decode(in);
        var length = in.getInt();
        var data = in.slice(in.position(), length);
        in.position(in.position() + length);
        return new CommittedEntry(position, data);
    }
}
