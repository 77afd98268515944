/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file on a {@link Disk}. Implementations are thread-safe. */
public interface DiskFile extends Closeable {
    /** Writes all remaining bytes at the offset, to the page cache only. A gap before the offset reads as zeros. */
    void write(ByteBuffer bytes, long offset) throws IOException;

    /**
     * Reads until the buffer is full or the file ends, and returns the number of bytes read. Interrupting the calling
     * thread does no harm.
     */
    int read(ByteBuffer into, long offset) throws IOException;

    /** Truncates the file. Does nothing if the file is not longer than the given length. */
    void truncate(long length) throws IOException;

    long size() throws IOException;

    /** Makes the contents and the length durable. A failure is final; the store never retries. */
    void fsync() throws IOException;
}
