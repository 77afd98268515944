/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.admin.Metrics;
import io.quorummq.core.artemis.QueuePlugin;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.node.PeriodicTaskRunner.PeriodicTask;
import io.quorummq.node.autosplit.AutoSplitCoordinator;
import io.quorummq.node.autosplit.AutoSplitMeters;
import io.quorummq.node.autosplit.LoadReporter;
import io.quorummq.node.placement.MoveExecutor;
import io.quorummq.node.placement.NodeChanges;
import io.quorummq.node.placement.NodeReporter;
import io.quorummq.node.placement.PlacementCommandHandler;
import io.quorummq.node.placement.PlacementCoordinator;
import io.quorummq.node.placement.PlacementMeters;
import io.quorummq.node.planner.ClusterState;
import io.quorummq.node.shard.Shards;
import io.quorummq.node.sharding.FounderProvider;
import io.quorummq.node.sharding.LeaderDirectory;
import io.quorummq.node.sharding.MetadataPropagation;
import io.quorummq.node.sharding.NewShardCheck;
import io.quorummq.node.split.SplitCommandHandler;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the components that place the replicas of the data shards on the nodes, find their leaders, and split shards
 * automatically.
 */
final class ReplicaPlacement {
    private final NodeResources node;
    private final Shards shards;
    private final String self;
    private final BooleanSupplier isBackingUp;
    private final LeaderDirectory leaders;
    private final NodeReporter reporter;
    private final PlacementCoordinator coordinator;
    private final PlacementCommandHandler commands;
    private final MoveExecutor moves;
    private final NodeChanges nodeChanges;
    private @Nullable AutoSplitCoordinator autoSplits;
    private volatile boolean isStopped;

    /** Creates the components and registers their commands. */
    ReplicaPlacement(
            NodeResources node,
            ShardReplica.NodeComponents shared,
            Shards shards,
            DataReplicas replicas,
            MetadataPropagation propagation,
            BooleanSupplier isBackingUp) {
        this.node = node;
        this.shards = shards;
        this.isBackingUp = isBackingUp;
        self = node.cluster().self();
        var metadata = shards.metadata();
        var layout = shared.layout();
        var settings = node.settings();
        leaders = new LeaderDirectory(
                self,
                shards,
                () -> !isStopped && !shared.disk().isFull() && !metadata.isRemoved(),
                node.peers(),
                System::nanoTime);
        reporter = new NodeReporter(
                shards,
                node.home().data(),
                NewShardCheck.replicasMax(node.budget()) - 1,
                replicas::replicaId,
                isBackingUp,
                System::nanoTime);
        var limits = new ClusterState.Limits(
                settings.healAfter(), settings.copyDiskPercentMax(), settings.copyBytesPerSecond());
        coordinator =
                new PlacementCoordinator(self, metadata, layout, propagation, node.peers(), limits, System::nanoTime);
        commands = new PlacementCommandHandler(
                metadata,
                layout,
                shared.level(),
                coordinator,
                known -> autoSplits().status(known));
        commands.register();
        moves = new MoveExecutor(self, shards, layout, node.peers());
        nodeChanges = new NodeChanges(layout, shared.level(), coordinator);
    }

    /** Adds the automatic splits. Must be called before the node starts. */
    void splitAutomatically(SplitCommandHandler splits) {
        var properties = node.configuration().pluginSettings(new QueuePlugin());
        new LoadReporter(shards, node.budget().heapBytes(), isBackingUp, System::nanoTime).register();
        autoSplits = new AutoSplitCoordinator(
                shards,
                commands.layout(),
                coordinator,
                splits,
                node.peers(),
                node.settings(),
                bytes -> EngineSettings.of(
                                properties,
                                new MemoryBudget(bytes, node.budget().heapBytes()))
                        .limits(),
                System::nanoTime);
    }

    private AutoSplitCoordinator autoSplits() {
        return Objects.requireNonNull(autoSplits, "splitAutomatically was not called");
    }

    LeaderDirectory leaders() {
        return leaders;
    }

    FounderProvider founders() {
        return coordinator;
    }

    NodeChanges nodeChanges() {
        return nodeChanges;
    }

    List<PeriodicTask> periodicTasks() {
        return List.of(
                new PeriodicTask("find the leaders of data shards", leaders::check),
                new PeriodicTask("plan the placement of replicas", coordinator::check),
                new PeriodicTask("move replicas", moves::check),
                new PeriodicTask("split shards automatically", autoSplits()::check));
    }

    void bindTo(Metrics metrics) {
        metrics.beforeScrape(new PlacementMeters(coordinator, metrics.registry())::refresh);
        new AutoSplitMeters(autoSplits()).bindTo(metrics.registry());
    }

    /** Announces this node's shutdown. Must be called while its replica of shard 0 is still open. */
    void stop() {
        commands.announceStop(self, reporter);
        isStopped = true;
    }
}
