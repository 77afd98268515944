/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.snapshot.RetainedLog;
import io.quorummq.replication.snapshot.SnapshotDownload.DownloadedSnapshot;
import io.quorummq.replication.snapshot.SnapshotReceiver;
import io.quorummq.replication.snapshot.SnapshotSource;
import io.quorummq.replication.state.ReplicatedState;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.SnapshotExport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Connects an open Raft group to snapshot transfers. It exports this node's files to other nodes, and starts a transfer
 * when this node needs theirs.
 */
final class SnapshotTransferHandler implements SnapshotSource, SnapshotReceiver.LaggingMember {
    private final ShardResources resources;
    private final ReplicatedState state;
    private final RaftServer.Division division;
    private final FileStateMachine machine;
    private final CheckpointScheduler checkpoints;
    private final LogPurger purge;
    private final Optional<SnapshotReceiver> installer;
    private final Lifecycle lifecycle;
    private volatile @Nullable NodeAddress askedBy;

    /**
     * The first notice to an empty member. Ratis adopts the members that a notice names only after it has reported the
     * notice, and a transfer that began at once would know no source but the leader.
     */
    private final AtomicReference<@Nullable Runnable> deferredNotice = new AtomicReference<>();

    /** Closes the Raft group on this node for a snapshot transfer. */
    interface Lifecycle {
        /** Closes the group and opens it again with the snapshot that has been put in place. */
        void reopen(DownloadedSnapshot snapshot);

        /** Closes the group, transfers a snapshot that reaches at least the given entry, and opens the group again. */
        void closeForTransfer(long indexMin);
    }

    SnapshotTransferHandler(
            ShardResources resources,
            RaftServer.Division division,
            FileStateMachine machine,
            CheckpointScheduler checkpoints,
            LogPurger purge,
            Lifecycle lifecycle) {
        this.resources = resources;
        state = resources.state();
        this.division = division;
        this.machine = machine;
        this.checkpoints = checkpoints;
        this.purge = purge;
        installer = resources.installer();
        this.lifecycle = lifecycle;
    }

    @Override
    public SnapshotExport export(long indexMin) throws PeerRejectedException {
        var replica = state.replica()
                .orElseThrow(() -> new PeerRejectedException(
                        "this node keeps no files of this shard, so it cannot send a snapshot"));
        if (!replica.damage().locations().isEmpty()) {
            throw new PeerRejectedException("the files of this node are damaged, so it cannot send a snapshot");
        }
        var store = replica.store();
        if (store.redoing()) {
            throw new PeerRejectedException("this node is still applying its log and cannot send a snapshot yet");
        }
        if (store.checkpointed().index() < Math.max(0, indexMin)) {
            checkpoints.request();
            throw new PeerRejectedException("the last checkpoint of this node ends at " + store.checkpointed()
                    + ", which is too old for the requested snapshot; a new one has been requested");
        }
        return store.export();
    }

    @Override
    public byte[] configuration() {
        return RaftConfigurationFiles.encode(division.getRaftConf());
    }

    @Override
    public RetainedLog retainedLog() {
        return new RetainedLog(
                resources.figures().logBytes(), resources.node().space().spareBytes());
    }

    @Override
    public void damaged(DamageException damage) {
        state.replica().ifPresent(replica -> replica.damage().report(damage));
    }

    /**
     * Handles the leader's notice that this node needs a snapshot transfer. The future fails when Ratis should repeat
     * the notice; a null result means that no transfer is needed.
     */
    CompletableFuture<@Nullable TermIndex> onTransferNeeded(String leaderAddress, long firstInLog) {
        if (!leaderAddress.isEmpty()) {
            askedBy = NodeAddress.of(leaderAddress);
        }
        var askAgain = new CompletableFuture<@Nullable TermIndex>();
        Runnable notice = () -> {
            resources.throttle().setJoining(isJoining());
            installer.ifPresent(one -> one.onSnapshotNeeded(firstInLog, this, askAgain));
        };
        if (knowsMembers()) {
            notice.run();
        } else {
            deferredNotice.set(notice);
        }
        return askAgain;
    }

    private boolean knowsMembers() {
        return !division.getRaftConf().getAllPeers().isEmpty();
    }

    private boolean isJoining() {
        return division.getRaftConf().getPeer(division.getId()) == null;
    }

    /** Notifies the installer of a leader change, after which Ratis has to be told to repeat its notice. */
    void leaderChanged() {
        installer.ifPresent(SnapshotReceiver::leaderChanged);
    }

    /** Lets the installer advance a pending transfer. Must be called periodically. */
    void catchUp() {
        resources.throttle().setJoining(isJoining());
        var notice = knowsMembers() ? deferredNotice.getAndSet(null) : null;
        if (notice != null) {
            notice.run();
        }
        installer.ifPresent(one -> one.catchUp(this, division.getRaftLog().getNextIndex() - 1));
    }

    /**
     * Returns the leader first for a voter, because it is known to be up to date. A joining member copies everything,
     * and prefers a follower in order to spare the leader's disk and network.
     */
    @Override
    public List<NodeAddress> others() {
        var members = division.getRaftConf().getAllPeers().stream()
                .filter(peer -> !peer.getId().equals(division.getId()))
                .map(peer -> NodeAddress.of(peer.getAddress()));
        var leader = askedBy;
        var ordered = isJoining()
                ? Stream.concat(members.filter(member -> !member.equals(leader)), Stream.ofNullable(leader))
                : Stream.concat(Stream.ofNullable(leader), members);
        return ordered.distinct().toList();
    }

    @Override
    public long appliedIndex() {
        return machine.getLastAppliedTermIndex().getIndex();
    }

    /**
     * Returns the index just before the first entry in the log, or the last index applied to the files if the log is
     * empty.
     */
    long indexBeforeLog() {
        var first = division.getRaftLog().getStartIndex();
        return first < 0 ? appliedIndex() : first - 1;
    }

    @Override
    public void checkpoint() {
        checkpoints.requestDeferred();
    }

    @Override
    public void keepLog(boolean keep) {
        purge.keep(keep);
    }

    @Override
    public void reopen(DownloadedSnapshot snapshot) {
        lifecycle.reopen(snapshot);
    }

    @Override
    public void closeForTransfer(long indexMin) {
        lifecycle.closeForTransfer(indexMin);
    }
}
