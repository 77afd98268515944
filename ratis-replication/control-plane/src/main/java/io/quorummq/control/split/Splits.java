/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.control.backup.BackupProgress;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.SplitCopyReport;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.CommandContext;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.DataDirectory;
import io.quorummq.control.shard.LocalDataDirectory;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.snapshot.DiskSpace;
import io.quorummq.replication.store.FileName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in the splits of its cluster. A split takes these steps:
 *
 * <ol>
 *   <li>Shard 0's leader records it in the layout, which reserves the new shard's number ({@link SplitCommandHandler}).
 *   <li>Each founder of the new shard copies its replica of the source shard, over and over ({@link NodeCopies}).
 *   <li>The source shard's leader stops its engine and writes "prepared" ({@link SourcePreparation}).
 *   <li>The nodes seal their copies. The next leader writes "done" if a majority reports the same hash, and otherwise
 *       "cancelled" ({@link SplitActivation}). This one entry decides.
 *   <li>The layout gets the new shard and the hash ({@link SplitCoordinator}), and the nodes open their copies.
 *   <li>The leader of each side deletes the other side's data before it starts an engine.
 * </ol>
 */
public final class Splits implements NodeService {
    /** The replicated file in which a shard records its last split. */
    public static final FileName RECORD = SplitRecord.FILE;

    private static final Logger LOG = LoggerFactory.getLogger(Splits.class);

    private final Shards shards;
    private final ReplicatedLayout layout;
    private final PeerClient peers;
    private final DataDirectory data;
    private final Scheduler scheduler;
    private final SplitEngine engine;
    private final NodeCopies copies;
    private final SplitActivation activation;
    private final SplitCoordinator coordinator;
    private final SplitLoop copying;
    private final SplitLoop coordinating;
    private final BackupProgress backup;
    private final Runnable openNewShards;
    private volatile boolean mayHaveCopies = true;
    private @Nullable SourcePreparation preparation;

    /**
     * Creates the component, which does nothing until the layout names a split.
     *
     * @param node the label of this node
     * @param data the node's data directory
     * @param openNewShards opens this node's replicas of the shards that the layout has gained, in the background
     */
    public Splits(
            String node,
            Shards shards,
            ReplicatedLayout layout,
            PeerClient peers,
            DataDirectory data,
            DiskSpace space,
            SplitEngine engine,
            BackupProgress backup,
            Runnable openNewShards,
            Scheduler scheduler) {
        this.backup = backup;
        this.openNewShards = openNewShards;
        this.shards = shards;
        this.layout = layout;
        this.peers = peers;
        this.data = data;
        this.engine = engine;
        this.scheduler = scheduler;
        copies = new NodeCopies(node, shards, layout, data, space, scheduler::nanoTime);
        activation = new SplitActivation(layout, peers, engine, scheduler);
        coordinator = new SplitCoordinator(shards, layout);
        copying = new SplitLoop("split-copy", scheduler, this::copy);
        coordinating = new SplitLoop("split-coordinator", scheduler, this::coordinate);
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(SplitCoordinator.DECIDED, coordinator::recordDecision),
                CommandHandler.of(SplitCoordinator.FINISHED, coordinator::recordEnd),
                CommandHandler.immediate(SourcePreparation.CHECK, this::checkSource),
                CommandHandler.immediate(NodeCopies.ESTIMATE, (request, context) -> estimate(request)),
                CommandHandler.immediate(NodeCopies.REPORT, (request, context) -> {
                    check();
                    return copies.report(request.number());
                }));
    }

    private Empty checkSource(NodeCopies.PlanRequest request, CommandContext context) throws PeerRejectedException {
        var obstacle =
                SourcePreparation.obstacle(ShardSplit.parse(request.plan()), context.shard(), context.leader(), engine);
        if (obstacle.isPresent()) {
            throw obstacle.get();
        }
        return Empty.INSTANCE;
    }

    private SplitCopyReport estimate(NodeCopies.PlanRequest request) throws PeerRejectedException {
        if (backup.isAdvancing()) {
            throw new PeerRejectedException("it is writing a backup; try again when that has finished");
        }
        return copies.estimate(ShardSplit.parse(request.plan()));
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("continue a shard split", this::check));
    }

    /** Starts working on a split that has begun, and on the leftovers of earlier ones. */
    public void check() {
        var now = layout.current();
        if (now.runningSplit().isPresent()) {
            mayHaveCopies = true;
            coordinating.wake();
        }
        if (mayHaveCopies && now.lastSplit().isPresent()) {
            copying.wake();
        }
    }

    private boolean copy() throws IOException {
        mayHaveCopies = copies.advance();
        return layout.current().runningSplit().isPresent();
    }

    private boolean coordinate() throws IOException {
        var running = layout.current().runningSplit();
        if (running.isEmpty()) {
            preparation = null;
            return false;
        }
        var split = running.get();
        if (split.step() == SplitStep.COPYING) {
            prepareIfLeader(split);
        } else if (shards.find(split.target()).isEmpty()) {
            openNewShards.run();
        }
        coordinator.advance(split);
        return true;
    }

    private void prepareIfLeader(ShardSplit split) throws IOException {
        var source = shards.find(split.source());
        var leader = source.flatMap(Shard::serving);
        if (leader.isEmpty()) {
            preparation = null;
            return;
        }
        if (preparation == null || !preparation.isFor(split, leader.get())) {
            preparation = new SourcePreparation(split, source.get(), leader.get(), engine, peers, scheduler::nanoTime);
        }
        preparation.advance(shards.metadata().members());
    }

    /** Returns the number of shards that must exist because of a split that this node's replica has committed, or 0. */
    public static int shardsNeededBy(Shard shard) {
        var files = new ClusterFiles(() -> shard.state().store());
        return files.version(SplitRecord.FILE)
                .map(version -> shardsNeededBy(files.text(version).orElseThrow()))
                .orElse(0);
    }

    /** Works like {@link #shardsNeededBy(Shard)}, given the text of the shard's {@link #RECORD}. */
    public static int shardsNeededBy(String record) {
        var last = SplitRecord.parse(record);
        return last.hash().isEmpty() ? 0 : last.split().target() + 1;
    }

    /** Returns the directory in which a node keeps its copy for a split until the new shard opens. */
    public static Path copyDirectory(Path data, ShardSplit split) {
        return new CopyDirectories(new LocalDataDirectory(data)).of(split.number());
    }

    /** Completes what a split has left to a shard's new leader. No engine may start unless this method has returned. */
    public void beforeEngineStart(Shard shard, LeaderFiles files) throws Exception {
        activation.complete(shard, files);
    }

    /**
     * Gives a founder's new replica the files with which its shard begins. Returns false if the shard results from a
     * split and this node has no complete copy. The replica must then not vote until it has received a snapshot, so that
     * empty replicas can never elect one of their own.
     */
    public boolean provideInitialFiles(Shard shard) throws IOException {
        var hash = layout.current().dataShard(shard.number()).initialHash();
        if (hash.isEmpty() || copies.adopt(hash.get(), shard.id().filesDirectory(data.path()))) {
            return true;
        }
        LOG.warn(
                "This node has no complete copy from the split that created shard {}; it will receive a snapshot",
                shard.name());
        return false;
    }

    @Override
    public void close() {
        coordinating.close();
        copying.close();
        copies.close();
    }
}
