/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.metadata.LeaderInitializer;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.peer.PeerClient;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Assembles the components with which a node takes part in configuration changes. */
public final class LiveConfiguration implements NodeService {
    private static final int THREADS_MAX = 4;

    private final String self;
    private final AppliedConfiguration applied;
    private final BooleanSupplier haveFilesChanged;
    private final ExecutorService threads;
    private final ShardDeployer deployer;
    private final PendingChanges pending;
    private final ConfigCommandHandler operators;
    private final NodeValidator validator;

    /**
     * Creates the service.
     *
     * @param haveFilesChanged tells whether the configuration files have changed since it was last called
     */
    public LiveConfiguration(
            String self,
            ConfigurationFiles home,
            AppliedConfiguration applied,
            LeaderInitializer initializer,
            ReplicatedLayout layout,
            FeatureLevel level,
            Shards shards,
            PeerClient peers,
            InstantSource wall,
            Scheduler scheduler,
            BooleanSupplier haveFilesChanged) {
        this.self = self;
        this.applied = applied;
        this.haveFilesChanged = haveFilesChanged;
        // A reload waits for the log, so it must not occupy the threads that serve the peer port.
        threads = scheduler.newPool("configuration", THREADS_MAX, Integer.MAX_VALUE);
        var worker = new FutureExecutor(threads);
        operators = new ConfigCommandHandler(
                applied, new ConfigBroadcast(self, shards, layout, peers, scheduler), level, wall, worker);
        validator = new NodeValidator(self, applied, worker, scheduler);
        deployer = new ShardDeployer(applied, shards, initializer, worker);
        pending = new PendingChanges(home, applied);
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return Stream.of(operators.commands(), validator.commands(), deployer.commands())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("check for configuration changes", this::check));
    }

    /**
     * Acts on a revision that this node has not been told about, and updates the warnings.
     */
    private void check() {
        deployer.catchUp();
        applied.refresh();
        pending.check(haveFilesChanged.getAsBoolean());
    }

    /** Returns the warnings about settings that are not in effect on this node. */
    @Override
    public List<String> warnings() {
        return Stream.concat(pending.warnings().stream(), deployer.warnings().stream())
                .map(warning -> self + ": " + warning)
                .toList();
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
