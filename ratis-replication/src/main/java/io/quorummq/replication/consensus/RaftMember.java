/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.CauseChain;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.consensus.MemberState.Closed;
import io.quorummq.replication.consensus.MemberState.Installing;
import io.quorummq.replication.consensus.MemberState.Open;
import io.quorummq.replication.consensus.MemberState.Removed;
import io.quorummq.replication.consensus.MemberState.Stuck;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.identity.MemberIdentity;
import io.quorummq.replication.leadership.LeaderRole;
import io.quorummq.replication.leadership.LeadershipHandler;
import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerService;
import io.quorummq.replication.ratis.CloseTimeoutException;
import io.quorummq.replication.snapshot.SnapshotDownload.DownloadedSnapshot;
import io.quorummq.replication.snapshot.SnapshotReceiver;
import io.quorummq.replication.state.ReplicatedState;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.time.ClockService;
import io.quorummq.replication.time.ClusterClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Represents this node as a member of one Raft group. The member can be closed and reopened within the process. Each
 * time it is opened, it starts from the log on disk with a new {@link LeaderRole}.
 */
public final class RaftMember implements GroupMember {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMember.class);
    private static final Duration FOR_EVER = Duration.ofDays(10_000);

    /** How long a lagging member stays closed while no node sends its files. It must return so that it can vote. */
    private static final Duration CLOSED_RETRY_TIME = Duration.ofSeconds(5);

    private final LocalNodeContext node;
    private final ShardId shard;
    private final GroupDirectory directory;
    private final ShardResources lasting;
    private final Optional<SnapshotReceiver> installer;
    private final List<PeerService> services;
    private volatile MemberState standing = new Closed();
    private volatile Optional<ClosedMember> lastClosed = Optional.empty();
    private volatile boolean discarded;

    /**
     * How a member is opened. A node may start without a persisted vote only while the group is being formed, or under
     * a new UUID.
     */
    public enum StartupMode {
        /** The group is being formed by all of its initial members. */
        FIRST_START,
        /**
         * The group exists and will admit this node under a UUID that has never been used. Until then, the node neither
         * votes nor starts elections.
         */
        JOINING,
        /** The node resumes from its persisted state. */
        RESTART;

        /** Returns how a member in this state must be opened. */
        public static StartupMode of(MemberIdentity.State state) {
            if (!state.mayBeginEmpty()) {
                return RESTART;
            }
            return state == MemberIdentity.State.NEW ? FIRST_START : JOINING;
        }

        /**
         * Returns the mode for reopening. A first start becomes a restart, and a node that is waiting to be admitted
         * keeps waiting.
         */
        StartupMode forReopening() {
            return this == FIRST_START ? RESTART : this;
        }
    }

    /** Whether and how this node participates in its Raft group. */
    public enum Participation {
        /** The node does not participate, because it has not been opened or has been closed. */
        CLOSED,
        /** The node is running and waiting to be admitted. It neither votes nor serves clients. */
        JOINING,
        MEMBER,
        /** The node was permanently removed from the group and has closed itself. */
        REMOVED
    }

    /**
     * Creates a member, which is initially closed.
     *
     * @param members all members of a group that is being formed; used only at the first start, and empty for a
     *     node that is to be admitted
     * @param state the replicated state, which is recovered whenever the member is opened and closed whenever the
     *     member is closed
     */
    public RaftMember(
            LocalNodeContext node,
            ShardId shard,
            List<Member> members,
            ReplicatedState state,
            ClusterClock clock,
            LeadershipHandler handler) {
        this.node = node;
        this.shard = shard;
        directory = new GroupDirectory(node, shard, members);
        lasting = ShardResources.of(node, shard, directory, state, clock, handler);
        installer = lasting.installer();
        services = List.of(
                lasting.snapshots(),
                new ClockService(shard.name(), clock, this::currentTerm),
                lasting.leaderWatch(),
                new CommittedLogService(shard.name(), node.self().id(), () -> standing.running()));
        services.forEach(node.port().services()::add);
    }

    /**
     * Limits the rate at which this member receives a snapshot while it is waiting to be admitted. Transfers to a voter
     * are never limited. The member raises the rate by itself if the transfer does not outrun the shard's writes. May
     * be called at any time.
     *
     * @param bytesPerSecond the rate, or zero for no limit, which is the default
     */
    public void limitJoinRate(long bytesPerSecond) {
        lasting.throttle().limit(bytesPerSecond);
    }

    @Override
    public synchronized void open(StartupMode formation) throws IOException {
        if (discarded) {
            throw new IllegalStateException(
                    "this replica of shard " + shard.name() + " has been discarded and cannot be opened again");
        }
        standing.requireClosed(shard);
        if (isReceivingSnapshot()) {
            throw new IllegalStateException("shard " + shard.name() + " is receiving a snapshot from another node");
        }
        openNow(formation);
    }

    private void openNow(StartupMode formation) throws IOException {
        var contents = directory.prepare(formation);
        var opened = new RunningMember(lasting, contents, new MemberLifecycleHandler());
        try {
            opened.start();
        } catch (CompletionException e) {
            opened.close();
            if (CauseChain.contains(e, ConfigurationRepairedException.class)) {
                openNow(formation);
                return;
            }
            var missing = CauseChain.find(e, MissingEntriesException.class);
            var others = directory.others(contents);
            if (missing.isPresent() && installer.isPresent() && !isReceivingSnapshot() && !others.isEmpty()) {
                LOG.error("{}", missing.get().getMessage());
                BackgroundTasks.logFailure(
                        transferSnapshotWhileClosed(
                                formation.forReopening(), others, missing.get().indexWanted(), FOR_EVER),
                        "opening the shard with a snapshot from another node");
                return;
            }
            var cause = FutureFailure.cause(e);
            throw new IOException("shard " + shard.name() + " could not be opened: " + cause.getMessage(), cause);
        } catch (IOException | RuntimeException | Error e) {
            opened.close();
            throw e;
        }
        standing = new Open(opened, formation.forReopening());
        installer.ifPresent(SnapshotReceiver::start);
    }

    @Override
    public boolean isReceivingSnapshot() {
        return installer.isPresent() && installer.get().running();
    }

    @Override
    public long snapshotBytesReceived() {
        return installer.map(SnapshotReceiver::bytesReceived).orElse(0L);
    }

    @Override
    public CompletableFuture<Void> repair(Duration limit) throws IOException {
        installer
                .orElseThrow(() -> new IllegalStateException(
                        "shard " + shard.name() + " has no files that could be repaired from another node"))
                .stop();
        synchronized (this) {
            if (isReceivingSnapshot()) {
                throw new IOException("shard " + shard.name() + ": another snapshot transfer is still in progress");
            }
            if (!(standing instanceof Open open)) {
                throw closed();
            }
            var last = open.member().snapshotTransfers();
            var indexMin = last.indexBeforeLog();
            var others = last.others();
            closeNow();
            return transferSnapshotWhileClosed(open.again(), others, indexMin, limit);
        }
    }

    /**
     * Runs a snapshot transfer while the member is closed. The log and the vote are left unchanged. The transferred
     * state may extend beyond the log, but there must never be a gap between the state and the start of the log.
     */
    private CompletableFuture<Void> transferSnapshotWhileClosed(
            StartupMode again, List<NodeAddress> others, long indexMin, Duration limit) {
        standing = new Installing(again);
        return installer.orElseThrow().transferWhileClosed(() -> others, indexMin, limit, fetched -> {
            openWith(fetched);
            if (fetched == null) {
                throw new IOException("the snapshot transfer timed out: no node sent its files within " + limit);
            }
        });
    }

    private synchronized void openWith(@Nullable DownloadedSnapshot fetched) throws IOException {
        if (fetched != null) {
            forgetDamage();
        }
        if (standing instanceof Installing installed) {
            openAgain(installed.again());
        }
    }

    private void forgetDamage() {
        lasting.state().replica().ifPresent(replica -> replica.damage().clear());
    }

    private void openAgain(StartupMode formation) {
        standing = new Closed();
        try {
            openNow(formation);
        } catch (IOException | RuntimeException e) {
            halt("could not be reopened after a snapshot transfer", e);
        }
    }

    private void halt(String what, Exception failure) {
        node.halt().halt(HaltHandler.LOG_FAILED, "shard " + shard.name() + ": " + what + ": " + failure, failure);
    }

    @Override
    public void close() throws IOException {
        synchronized (this) {
            standing = standing.closing();
        }
        // Do not hold the lock here, because a snapshot transfer may be waiting for it.
        installer.ifPresent(SnapshotReceiver::stop);
        closeNow();
    }

    @Override
    public void discard() throws IOException {
        synchronized (this) {
            discarded = true;
        }
        try {
            close();
        } finally {
            services.forEach(node.port().services()::remove);
        }
        if (standing instanceof Stuck stuck) {
            throw stuck.cause();
        }
    }

    private synchronized void closeNow() throws IOException {
        var last = standing.running();
        if (last.isPresent()) {
            standing = new Closed();
            try {
                lastClosed = Optional.of(ClosedMember.of(lasting, last.get().snapshotTransfers()));
                last.get().close();
            } catch (CloseTimeoutException e) {
                standing = new Stuck(e);
                throw e;
            }
        }
    }

    /**
     * Closes the running member at its own request, and reopens it unless it was closed by someone else in the
     * meantime.
     */
    private final class MemberLifecycleHandler implements RunningMember.MemberLifecycle {
        @Override
        public void reopen(RunningMember last, DownloadedSnapshot snapshot) {
            synchronized (RaftMember.this) {
                if (!(standing instanceof Open open) || open.member() != last) {
                    return;
                }
                try {
                    closeNow();
                } catch (IOException e) {
                    halt("could not be closed for a snapshot transfer", e);
                    return;
                }
                try {
                    // Ratis may have stored the configuration of another notice since the transfer stored its own.
                    directory.adoptConfiguration(snapshot);
                } catch (IOException e) {
                    halt("failed to persist the membership configuration of a snapshot transfer", e);
                    return;
                }
                forgetDamage();
                openAgain(open.again());
            }
        }

        @Override
        public void closeForTransfer(RunningMember last, long indexMin) {
            // Otherwise another notice from the leader could start a transfer while the member is closing.
            installer.ifPresent(SnapshotReceiver::stop);
            synchronized (RaftMember.this) {
                if (!(standing instanceof Open open)) {
                    return;
                }
                if (open.member() != last) {
                    installer.ifPresent(SnapshotReceiver::start);
                    return;
                }
                var others = last.snapshotTransfers().others();
                var reach = Math.max(indexMin, last.snapshotTransfers().indexBeforeLog());
                try {
                    closeNow();
                } catch (IOException e) {
                    halt("could not be closed for a snapshot transfer", e);
                    return;
                }
                BackgroundTasks.logFailure(
                        transferSnapshotWhileClosed(open.again(), others, reach, CLOSED_RETRY_TIME),
                        "receiving a snapshot from another node");
            }
        }

        @Override
        public void leave(RunningMember last, boolean wasMember) {
            // Do not hold the lock here, because a snapshot transfer may be waiting for it.
            installer.ifPresent(SnapshotReceiver::stop);
            synchronized (RaftMember.this) {
                if (standing.running().equals(Optional.of(last))) {
                    leaveNow(standing, wasMember);
                } else if (isOpen()) {
                    installer.ifPresent(SnapshotReceiver::start);
                }
            }
        }
    }

    private void leaveNow(MemberState before, boolean wasMember) {
        try {
            closeNow();
            if (wasMember) {
                standing = new Removed();
                logRemoval();
            } else if (before instanceof Open open) {
                LOG.info(
                        "Shard {}: node {} is still waiting to be admitted",
                        shard.name(),
                        node.self().label());
                openNow(open.again());
            }
        } catch (IOException | RuntimeException e) {
            LOG.error(
                    "Shard {}: failed to leave the Raft group;"
                            + " restart this node if it should still be a member of the cluster",
                    shard.name(),
                    e);
        }
    }

    /** Every node is a member of shard 0, whereas a node leaves another shard whenever its replica is moved. */
    private void logRemoval() {
        var self = node.self();
        if (shard.name().equals("0")) {
            LOG.warn(
                    "Node {} (member {}) was removed from the cluster. The process keeps running until you stop it."
                            + " Its data can then be deleted",
                    self.label(),
                    self.id());
        } else {
            LOG.info("Shard {}: the replica on node {} was removed from the shard", shard.name(), self.label());
        }
    }

    @Override
    public CompletableFuture<Void> retire() {
        return standing.running().map(RunningMember::retire).orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    @Override
    public void startFirstElection() {
        standing.running().ifPresent(running -> running.followerView().startFirstElection());
    }

    @Override
    public UUID id() {
        return node.self().id();
    }

    @Override
    public boolean isOpen() {
        return standing.running().isPresent();
    }

    /**
     * Returns the leader role, which tells whether this node is the leader and lets it step down. A new instance is
     * created each time the member is opened.
     */
    public LeaderRole leaderRole() {
        return requireRunning().leaderRole();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(UUID successor, Duration limit) {
        return leaderRole().transferLeadership(successor, limit);
    }

    @Override
    public boolean isServing() {
        return leaderRole().leadership().isPresent();
    }

    @Override
    public CompletableFuture<Void> resign() {
        return leaderRole().resign();
    }

    @Override
    public void abdicate(String reason) {
        standing.running().ifPresent(running -> running.leaderRole().abdicate(reason));
    }

    @Override
    public RaftStatus status() {
        return requireRunning().status();
    }

    @Override
    public Optional<GroupView> view() {
        return standing.running()
                .filter(running -> running.part() == Participation.MEMBER)
                .map(RunningMember::view);
    }

    @Override
    public Membership membership() {
        return requireRunning().membership();
    }

    @Override
    public Participation part() {
        return standing.part();
    }

    /** Starts a checkpoint soon, regardless of the settings, so that a test need not wait for one. */
    public void checkpointSoon() {
        requireRunning().checkpoints().request();
    }

    @Override
    public CompletableFuture<LogPosition> verify() {
        return requireRunning().client().send(VerificationEntry.encode()).thenApply(FileStateMachine::position);
    }

    @Override
    public CommittedLog committedLog() {
        return requireRunning().entries();
    }

    @Override
    public ReplicationMetricsSnapshot figures() {
        return standing.running()
                .map(RunningMember::figures)
                .orElseGet(() -> lasting.figures().closed());
    }

    @Override
    public List<ReplicaLag> lags() {
        return standing.running().map(RunningMember::lags).orElse(List.of());
    }

    @Override
    public boolean isThirdCopyMissing() {
        return standing.running()
                .filter(member -> member.client().thirdCopy().isMissing())
                .isPresent();
    }

    @Override
    public boolean isMajorityFull() {
        return standing.running()
                .filter(member -> member.disks().isMajorityFull())
                .isPresent();
    }

    @Override
    public boolean isNeeded() {
        return part() != Participation.REMOVED
                && lastClosed.map(ClosedMember::isNeeded).orElse(true);
    }

    @Override
    public boolean isIncomplete() {
        return installer.filter(SnapshotReceiver::isIncomplete).isPresent();
    }

    @Override
    public void refreshToFreeSpace() throws IOException, InterruptedException {
        CompletableFuture<Void> transfer;
        // Under the lock, so that a discard either prevents the transfer or finds it running and stops it.
        synchronized (this) {
            if (lastClosed.isEmpty() || !(standing instanceof Closed) || discarded) {
                return;
            }
            transfer = lastClosed.get().refresh();
        }
        try {
            transfer.get();
        } catch (ExecutionException e) {
            throw new IOException("the snapshot transfer of shard " + shard.name() + " failed", e.getCause());
        }
    }

    /** Submits an entry directly, bypassing the leader's writer, to simulate a late submission from an earlier term. */
    CompletableFuture<Outcome> submit(ByteBuffer entry) {
        return requireRunning().client().submit(entry);
    }

    private long currentTerm() {
        return standing.running().map(RunningMember::currentTerm).orElse(0L);
    }

    private RunningMember requireRunning() {
        return standing.running().orElseThrow(this::closed);
    }

    private IllegalStateException closed() {
        return new IllegalStateException("shard " + shard.name() + " is closed on this node");
    }
}
