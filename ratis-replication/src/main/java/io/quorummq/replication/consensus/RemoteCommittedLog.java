/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.store.Store;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** Reads a shard's committed log entries from the replicas on other nodes. They are the same on every replica. */
public final class RemoteCommittedLog {
    private static final Duration CALL_LIMIT = Duration.ofSeconds(30);

    private final String shard;
    private final PeerClient peers;

    public RemoteCommittedLog(String shard, PeerClient peers) {
        this.shard = shard;
        this.peers = peers;
    }

    /** Returns the endpoints of the voters as the given replica knows them, with the best source of a copy first. */
    public List<NodeAddress> members(NodeAddress replica) throws IOException, InterruptedException {
        var response = call(replica, new byte[] {CommittedLogService.MEMBERS});
        return new String(response, StandardCharsets.UTF_8)
                .lines()
                .map(NodeAddress::of)
                .toList();
    }

    /**
     * Replays entries into a store, from the one after its last applied entry up to the given index.
     *
     * @throws IOException if the replica is unreachable or lacks an entry; another replica can continue from there
     */
    public void redo(NodeAddress replica, Store into, long lastIndex) throws IOException, InterruptedException {
        while (into.applied().index() < lastIndex) {
            var request = ByteBuffer.allocate(1 + 2 * Long.BYTES)
                    .put(CommittedLogService.ENTRIES)
                    .putLong(into.applied().index() + 1)
                    .putLong(lastIndex);
            var entries = ByteBuffer.wrap(call(replica, request.array()));
            do {
                CommittedEntry.decode(entries).applyTo(into);
            } while (entries.hasRemaining());
        }
    }

    private byte[] call(NodeAddress replica, byte[] request) throws IOException, InterruptedException {
        try {
            return peers.call(replica, CommittedLogService.nameFor(shard), request, CALL_LIMIT)
                    .get();
        } catch (ExecutionException e) {
            throw new IOException(FutureFailure.cause(e).getMessage(), e);
        }
    }
}
