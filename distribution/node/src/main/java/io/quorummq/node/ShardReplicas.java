/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.control.replica.ManagedReplica;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.thread.OffsetClock;
import io.quorummq.replication.peer.PeerPort;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** Assembles this node's replicas, and opens that of shard 0. Closing it transfers the leaderships that the node has. */
final class ShardReplicas implements NodeService {
    private final NodeResources node;
    private final ShardReplica.NodeComponents shared;
    private final Map<Integer, ShardReplica> byNumber = new ConcurrentHashMap<>();

    /** Adds shard 0, whose replica listens on the node's peer port. */
    ShardReplicas(NodeResources node, PeerPort peerPort, ShardReplica.NodeComponents shared) {
        this.node = node;
        this.shared = shared;
        var first = new ShardReplica(0, peerPort, node, shared);
        first.create();
        byNumber.put(0, first);
        shared.shards().add(first.shard());
    }

    /** Assembles the replica of a data shard. It replaces an earlier one whose shard could not be added. */
    ManagedReplica assemble(int number) {
        var replica = new ShardReplica(number, node.newPeerPort(), node, shared);
        byNumber.put(number, replica);
        return replica;
    }

    ShardReplica of(Shard shard) {
        return Objects.requireNonNull(byNumber.get(shard.number()));
    }

    /** Applies earlier calls of {@link Node#advanceClock} to the new shard. */
    @Override
    public void attach(Shard shard) {
        shard.queueClock()
                .advance(Duration.ofMillis(
                        OffsetClock.offsetMillis(shared.shards().metadata().queueClock())));
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return shared.shards().all().stream()
                .flatMap(shard -> of(shard).periodicTasks().stream())
                .toList();
    }

    @Override
    public void start() throws IOException {
        var identity = shared.identity();
        of(shared.shards().metadata()).open(identity.self().id(), identity.initialMembers(), identity.formation());
        identity.markStarted();
    }

    @Override
    public void close() {
        shared.shards().close();
    }
}
