/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * The size of a node's Raft log, which grows while the node retains it for a snapshot transfer.
 *
 * @param spareBytes the disk space that the node can still fill before it rejects producers
 */
public record RetainedLog(long bytes, long spareBytes) {
    private static final Duration CALL_MAX = Duration.ofSeconds(5);

    /** Asks another member, which responds only while its replica is open. */
    public static CompletableFuture<RetainedLog> of(PeerClient peers, NodeAddress member, String shard, UUID self) {
        return peers.call(member, SnapshotCall.service(shard), SnapshotCall.RETAINED_LOG.request(shard, self), CALL_MAX)
                .thenApply(RetainedLog::decode);
    }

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
