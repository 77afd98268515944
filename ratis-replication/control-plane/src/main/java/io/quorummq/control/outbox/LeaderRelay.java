/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.outbox;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.shard.Shards;
import io.quorummq.replication.peer.PeerRejectedException;
import java.util.concurrent.CompletableFuture;

/** Passes an operator's command to the leader of the shard that it names. */
record LeaderRelay(Shards shards, ReplicatedLayout layout) {
    <R> CompletableFuture<R> send(int number, Call<R> call) throws PeerRejectedException {
        var count = layout.current().shardCount();
        if (number < 0 || number >= count) {
            throw new PeerRejectedException("there is no shard " + number + "; allowed: 0 to " + (count - 1));
        }
        // The request must not wait for a leader, and take effect when the operator has given up.
        if (shards.find(number)
                .filter(shard ->
                        shard.serving().isPresent() || shard.otherLeader().isPresent())
                .isEmpty()) {
            throw new PeerRejectedException("shard " + number + " has no leader");
        }
        return shards.execute(number, call);
    }
}
