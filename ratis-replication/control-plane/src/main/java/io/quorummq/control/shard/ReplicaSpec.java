/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.store.StoreSettings;
import java.time.Duration;
import java.util.UUID;

/**
 * Identifies this node's replica of a shard, and says where it keeps its files and where it listens.
 *
 * @param node the peer endpoint of the node, from which the replica's own endpoint is derived
 * @param electionTimeout the longest time for which a follower normally waits before it starts an election
 */
public record ReplicaSpec(
        int number,
        UUID cluster,
        DataDirectory data,
        StoreSettings store,
        NodeAddress node,
        PeerPort port,
        Duration electionTimeout) {
    public ShardId id() {
        return ShardId.of(cluster, Integer.toString(number));
    }
}
