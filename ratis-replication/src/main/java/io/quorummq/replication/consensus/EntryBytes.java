/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteOutput;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Exposes the array that backs a log entry's bytes. A read-only view would be copied once to compute the checksums and
 * again to write the file.
 */
final class EntryBytes extends ByteOutput {
    private final List<ByteBuffer> lent = new ArrayList<>(1);

    private EntryBytes() {}

    /** Returns the entry's bytes, without copying where possible. The caller must not modify the buffer. */
    static ByteBuffer of(ByteString entry) throws IOException {
        var out = new EntryBytes();
        UnsafeByteOperations.unsafeWriteTo(entry, out);
        var isWhole = out.lent.size() == 1 && out.lent.get(0).remaining() == entry.size();
        return isWhole ? out.lent.get(0) : entry.asReadOnlyByteBuffer();
    }

    @Override
    public void writeLazy(byte[] bytes, int offset, int length) {
        writeLazy(ByteBuffer.wrap(bytes, offset, length));
    }

    @Override
    public void writeLazy(ByteBuffer bytes) {
        lent.add(bytes.slice());
    }

    // Bytes that are passed to the following methods must not be retained.

    @Override
    public void write(byte one) {}

    @Override
    public void write(byte[] bytes, int offset, int length) {}

    @Override
    public void write(ByteBuffer bytes) {}
}
