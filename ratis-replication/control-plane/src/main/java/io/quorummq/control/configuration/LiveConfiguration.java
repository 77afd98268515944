/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.peer.PeerClient;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;

/** Assembles the components with which a node takes part in configuration changes. */
public final class LiveConfiguration implements NodeService {
    private static final int THREADS_MAX = 4;

    private final String self;
    private final NodeSettings settings;
    private final ExecutorService threads;
    private final ShardDeployer deployer;

    private final ConfigCommandHandler operators;
    private final NodeValidator validator;

    public LiveConfiguration(
            String self,
            ReplicatedRevision revisions,
            NodeSettings settings,
            ReplicatedLayout layout,
            Shards shards,
            PeerClient peers,
            InstantSource wall,
            Scheduler scheduler) {
        this.self = self;
        this.settings = settings;
        // A reload waits for the log, so it must not occupy the threads that serve the peer port.
        threads = scheduler.newPool("configuration", THREADS_MAX, Integer.MAX_VALUE);
        var worker = new FutureExecutor(threads);
        operators = new ConfigCommandHandler(
                settings, new ConfigBroadcast(self, shards, layout, peers, scheduler), wall, worker);
        validator = new NodeValidator(revisions, settings, worker, scheduler);
        deployer = new ShardDeployer(revisions, shards, settings, worker);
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

    /** Acts on a revision that this node has not been told about. */
    private void check() {
        deployer.catchUp();
        settings.refresh();
    }

    /** Returns the warnings about settings that are not in effect on this node. */
    @Override
    public List<String> warnings() {
        return deployer.warnings().stream()
                .map(warning -> self + ": " + warning)
                .toList();
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
