/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.replication.identity.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Chooses the nodes on which a new shard begins. */
public interface FounderProvider {
    /**
     * Returns the founders of a new shard. Must be called on the leader of shard 0.
     *
     * @param source the shard whose files they copy; 0 for an empty shard too, because every node has shard 0
     */
    CompletableFuture<List<Member>> foundersFor(int source);
}
