/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A read-ahead buffer that serves small reads of one file from larger ones. Artemis reads a page one message at a time,
 * and every read verifies the checksum of its whole block. This class is not thread-safe.
 */
public final class ReadAheadBuffer {
    /** The number of bytes read at a time. Larger reads do not benefit from this buffer. */
    public static final int BYTES = 64 << 10;

    private final LeaderFile file;
    private final ByteBuffer held = ByteBuffer.allocate(BYTES).limit(0);
    private long start;
    private long changes;

    public ReadAheadBuffer(LeaderFile file) {
        this.file = file;
    }

    /** Fills the buffer with the bytes from an offset, as {@link LeaderFile#read} does. */
    public void read(long offset, ByteBuffer into) throws IOException {
        for (var at = offset; into.hasRemaining(); ) {
            if (at < start || at >= start + held.limit() || changes != file.changes()) {
                fetch(at);
            }
            var from = (int) (at - start);
            var count = Math.min(into.remaining(), held.limit() - from);
            into.put(held.slice(from, count));
            at += count;
        }
    }

    private void fetch(long offset) throws IOException {
        start = offset / BYTES * BYTES;
        changes = file.changes();
        held.limit(0);
        var length = file.length();
        if (offset >= length) {
            throw new EOFException(
                    "cannot read at offset " + offset + " of " + file.name() + ", whose length is " + length);
        }
        var bytes = held.duplicate().limit((int) Math.min(BYTES, length - start));
        file.read(start, bytes);
        held.limit(bytes.limit());
    }
}
