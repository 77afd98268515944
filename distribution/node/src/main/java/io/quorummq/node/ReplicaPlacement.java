/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.admin.Metrics;
import io.quorummq.control.layout.MetadataPropagation;
import io.quorummq.control.leadership.LeaderDirectory;
import io.quorummq.control.placement.FounderProvider;
import io.quorummq.control.placement.MoveExecutor;
import io.quorummq.control.placement.NewShardCheck;
import io.quorummq.control.placement.NodeChanges;
import io.quorummq.control.placement.NodeReporter;
import io.quorummq.control.placement.PlacementCommandHandler;
import io.quorummq.control.placement.PlacementCoordinator;
import io.quorummq.control.placement.PlacementMeters;
import io.quorummq.control.placement.planner.ClusterState;
import io.quorummq.control.shard.Shards;
import io.quorummq.control.split.SplitCommandHandler;
import io.quorummq.control.split.automatic.AutoSplitCoordinator;
import io.quorummq.control.split.automatic.AutoSplitMeters;
import io.quorummq.control.split.automatic.LoadReporter;
import io.quorummq.core.artemis.QueuePlugin;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.node.PeriodicTaskRunner.PeriodicTask;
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
