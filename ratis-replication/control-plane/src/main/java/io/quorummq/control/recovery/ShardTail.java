/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.recovery;

import io.quorummq.replication.archive.LogBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * A leader's response to a reader of its log.
 *
 * @param shardCount the number of shards that a state with these entries needs
 */
record ShardTail(LogBatch batch, int shardCount) {
    static final ShardTail UNAVAILABLE = new ShardTail(LogBatch.UNAVAILABLE, 0);

    byte[] encode() {
        var entries = batch.encode();
        return ByteBuffer.allocate(1 + entries.length)
                .put((byte) shardCount)
                .put(entries)
                .array();
    }

    static ShardTail decode(byte[] response) {
        try {
            return new ShardTail(LogBatch.of(ByteBuffer.wrap(response, 1, response.length - 1)), response[0]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
