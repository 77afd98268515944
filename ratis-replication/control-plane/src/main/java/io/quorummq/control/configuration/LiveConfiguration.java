/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.metadata.LeaderInitializer;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.thread.DaemonThreadFactory;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.replication.peer.PeerClient;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Assembles the components with which a node takes part in configuration changes. */
public final class LiveConfiguration implements AutoCloseable {
    private static final int THREADS_MAX = 4;

    private final String self;
    private final AppliedConfiguration applied;
    private final Shards shards;
    private final ThreadPoolExecutor threads;
    private final ShardDeployer deployer;
    private final PendingChanges pending;

    public LiveConfiguration(
            String self,
            ConfigurationFiles home,
            AppliedConfiguration applied,
            Shards shards,
            LeaderInitializer initializer) {
        this.self = self;
        this.applied = applied;
        this.shards = shards;
        // A reload waits for the log, so it must not occupy the threads that serve the peer port.
        threads = new ThreadPoolExecutor(
                THREADS_MAX,
                THREADS_MAX,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DaemonThreadFactory("configuration"));
        threads.allowCoreThreadTimeOut(true);
        deployer = new ShardDeployer(applied, shards, initializer, new FutureExecutor(threads));
        pending = new PendingChanges(home, applied);
    }

    /** Registers the commands. Must be called after shard 0 was added and before the node starts. */
    public void register(ReplicatedLayout layout, FeatureLevel level, PeerClient peers, InstantSource wall) {
        var worker = new FutureExecutor(threads);
        var commands = shards.metadata().commands();
        var broadcast = new ConfigBroadcast(self, shards, layout, peers, threads);
        new ConfigCommandHandler(applied, broadcast, level, wall, worker).register(commands);
        new NodeValidator(self, applied, worker).register(commands);
        deployer.register();
    }

    /**
     * Acts on a revision that this node has not been told about, and updates the warnings. Must be called periodically,
     * from one thread.
     */
    public void check(boolean haveFilesChanged) {
        deployer.catchUp();
        applied.refresh();
        pending.check(haveFilesChanged);
    }

    /** Returns the warnings about settings that are not in effect on this node. */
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
