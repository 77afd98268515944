/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.recovery;

import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.archive.HistoryDivergedException;
import io.quorummq.replication.archive.LogBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionException;

/**
 * A leader's response to a reader of its log.
 *
 * @param shardCount the number of shards that a state with these entries needs
 */
record ShardTail(LogBatch batch, int shardCount) {
    static final ShardTail UNAVAILABLE = new ShardTail(LogBatch.UNAVAILABLE, 0);

    /** The reader is ahead of the leader. Until the reason is known, the entries of other shards may be of another history too. */
    static final ShardTail OVERTAKEN = new ShardTail(LogBatch.UNAVAILABLE, -1);

    byte[] encode() {
        return encode(shardCount, batch.encode());
    }

    /** Passes on a failure that the reader must know of, and takes any other for an outage. */
    static ShardTail orUnavailable(Throwable failure) {
        if (FutureFailure.cause(failure) instanceof HistoryDivergedException diverged) {
            throw new CompletionException(diverged);
        }
        return UNAVAILABLE;
    }

    static byte[] encode(int shardCount, byte[] entries) {
        return ByteBuffer.allocate(1 + entries.length)
                .put((byte) shardCount)
                .put(entries)
                .array();
    }

    static ShardTail decode(byte[] response) {
        try {
            return new ShardTail(LogBatch.of(ByteBuffer.wrap(response, 1, response.length - 1)), response[0]);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }
}
