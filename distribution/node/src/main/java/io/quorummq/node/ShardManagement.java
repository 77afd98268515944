/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.control.layout.MetadataPropagation;
import io.quorummq.control.leadership.FirstElection;
import io.quorummq.control.leadership.LeaderDirectory;
import io.quorummq.control.membership.IdentityService;
import io.quorummq.control.placement.NewShardCheck;
import io.quorummq.control.placement.PlacementCoordinator;
import io.quorummq.control.placement.planner.ClusterState;
import io.quorummq.control.replica.DataReplicas;
import io.quorummq.control.replica.ReplicaContext;
import io.quorummq.control.split.SplitCommandHandler;
import io.quorummq.control.split.automatic.AutoSplitCoordinator;
import io.quorummq.core.artemis.QueuePlugin;
import io.quorummq.core.artemis.configuration.DataShardSettings;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.replication.consensus.GroupMember;
import java.util.UUID;

/** The components that add, place and split the data shards, and that other components depend on. */
record ShardManagement(
        NewShardCheck newShardCheck,
        FirstElection firstElection,
        DataReplicas dataReplicas,
        LeaderDirectory leaders,
        MetadataPropagation propagation,
        PlacementCoordinator placement,
        SplitCommandHandler splitCommands,
        AutoSplitCoordinator autoSplits) {
    static ShardManagement of(NodeResources node, ShardReplica.NodeComponents shared, ShardReplicas replicas) {
        var shards = shared.shards();
        var first = shards.metadata();
        var layout = shared.metadata().layout();
        var peers = node.peers();
        var settings = node.settings();
        var checkedPort = node.newPeerPort();
        checkedPort.services().add(new IdentityService(() -> first.member().map(GroupMember::id)));
        var newShardCheck = new NewShardCheck(
                shards,
                checkedPort::listen,
                peers,
                node.budget(),
                DataShardSettings.obstacleToNewShard(node.configuration().artemis())
                        .orElse(null),
                node.scheduler());
        var firstElection = new FirstElection(shards, peers, node.scheduler());
        var context =
                new ReplicaContext(node.data(), shared.identity(), layout, shared.splits(), peers, node.scheduler());
        var dataReplicas = new DataReplicas(
                context, shards, replicas::assemble, newShardCheck, firstElection, shared.disk()::isFull);
        var leaders = new LeaderDirectory(
                node.self(), shards, () -> !shared.disk().isFull() && !first.isRemoved(), peers, node.scheduler());
        var propagation = new MetadataPropagation(first, layout, peers, node.scheduler(), () -> {
            dataReplicas.update();
            leaders.check();
            shared.splits().check();
        });
        var limits = new ClusterState.Limits(
                settings.healAfter(), settings.copyDiskPercentMax(), settings.copyBytesPerSecond());
        var placement = new PlacementCoordinator(
                node.self(), first, layout, propagation, peers, limits, UUID::randomUUID, System::nanoTime);
        var splitCommands = new SplitCommandHandler(shards, layout, newShardCheck, placement, propagation, peers);
        var properties = node.configuration().pluginSettings(new QueuePlugin());
        var autoSplits = new AutoSplitCoordinator(
                shards,
                layout,
                placement,
                splitCommands,
                peers,
                settings,
                bytes -> EngineSettings.of(
                                properties,
                                new MemoryBudget(bytes, node.budget().heapBytes()))
                        .limits(),
                System::nanoTime);
        return new ShardManagement(
                newShardCheck, firstElection, dataReplicas, leaders, propagation, placement, splitCommands, autoSplits);
    }
}
