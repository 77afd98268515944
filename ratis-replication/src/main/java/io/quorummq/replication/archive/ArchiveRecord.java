/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/** One step of an archive. Its encoding begins with one byte for its type. */
public sealed interface ArchiveRecord permits ArchivePosition, LogBatch, ShardBase {
    byte POSITION = 1;
    byte BATCH = 2;
    byte BASE = 3;

    /** Returns the position of an archive after this record. */
    ArchivePosition advance(ArchivePosition before);

    /** Returns the latest cluster time that this record names, or 0. */
    long latestMillis();

    byte[] encode();

    /** Decodes a record, whose entries share the buffer's memory. */
    static ArchiveRecord decode(ByteBuffer in) throws IOException {
        try {
            return switch (in.get()) {
                case POSITION -> ArchivePosition.decode(in);
                case BATCH -> LogBatch.decode(in);
                case BASE -> new ShardBase(in.get(), in.getLong(), in.getLong());
                default -> throw new IOException("a record has an unknown type; use a newer version of QuorumMQ");
            };
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException("a record is malformed: " + e, e);
        }
    }
}
