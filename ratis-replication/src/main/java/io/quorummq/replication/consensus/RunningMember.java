/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.consensus.RaftMember.Participation;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.DamageCheckHandler;
import io.quorummq.replication.leadership.DamagedLeaderMonitor;
import io.quorummq.replication.leadership.LeaderRole;
import io.quorummq.replication.leadership.LogWriter;
import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.replication.peer.ConnectProbe;
import io.quorummq.replication.ratis.CloseTimeoutException;
import io.quorummq.replication.ratis.ElectionTimeouts;
import io.quorummq.replication.ratis.FollowerLag;
import io.quorummq.replication.ratis.LeaderContact;
import io.quorummq.replication.ratis.PacedGrpc;
import io.quorummq.replication.ratis.ProcessPauseMonitor;
import io.quorummq.replication.ratis.RaftServerCloser;
import io.quorummq.replication.snapshot.RetainedLog;
import io.quorummq.replication.snapshot.SnapshotDownload.DownloadedSnapshot;
import io.quorummq.replication.time.ClusterTimeKeeper;
import io.quorummq.replication.time.LeaderClockMonitor;
import io.quorummq.replication.time.TimekeepingHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts, connects and stops the components of one Raft group on this node: the Ratis server, the state machine,
 * leadership, checkpoints and snapshot transfers. It also runs their periodic checks. A new instance is created each
 * time the node opens the group.
 */
final class RunningMember {
    private static final Logger LOG = LoggerFactory.getLogger(RunningMember.class);
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration LOOKUP_PERIOD = Duration.ofSeconds(2);
    private static final Duration FULL_DISK_HAND_OVER_MAX = Duration.ofSeconds(10);
    private static final Duration CLOSE_TIME_MAX = Duration.ofSeconds(60);

    private final LocalNodeContext node;
    private final String shard;
    private final ShardResources lasting;
    private final MemberLifecycle ending;
    private final FileStateMachine machine;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final ElectionTimeouts timeouts;
    private final ProcessPauseMonitor pauses;
    private final GroupClient client;
    private final Membership membership;
    private final ClusterTimeKeeper time;
    private final LeaderRole leaderRole;
    private final DamagedLeaderMonitor unsound;
    private final CheckpointScheduler checkpoints;
    private final MemberDisks disks;
    private final RatisCommittedLog entries;
    private final LogPurger purge;
    private final SnapshotTransferHandler snapshotTransfers;
    private final ScheduledExecutorService ticks;
    private final ScheduledExecutorService lookups;
    private final IsolationCheck isolation;
    private final GroupCloseDetector end = new GroupCloseDetector();
    private long handOverAt;
    private GroupCloseDetector.CloseReason verdict = GroupCloseDetector.CloseReason.GOING_ON;

    /**
     * The last failure that was reported without ending the process, as happens when the disk is full. It is reported
     * again as the cause when Ratis has closed the group, so that a node that is slow to close this member does not halt.
     */
    private volatile @Nullable Throwable failure;

    /** Closes the running member on its behalf in the cases where it cannot close itself. */
    interface MemberLifecycle {
        /** Closes and reopens the member after a snapshot from another node has been put in place. */
        void reopen(RunningMember last, DownloadedSnapshot snapshot);

        /** Closes the member, transfers a snapshot that reaches at least the given entry, and reopens the member. */
        void closeForTransfer(RunningMember last, long indexMin);

        /** Closes the member after Ratis has closed the group because this node does not belong to it. */
        void leave(RunningMember last, boolean wasMember);
    }

    RunningMember(ShardResources lasting, GroupDirectory.StoredGroupState contents, MemberLifecycle ending)
            throws IOException {
        this.lasting = lasting;
        this.ending = ending;
        node = lasting.node();
        shard = lasting.shard().name();
        var state = lasting.state();
        var ticker = node.nanoTicker();
        var writer = ClientId.randomId();
        machine = new FileStateMachine(
                shard,
                state,
                lasting.clock(),
                this::halt,
                new LogRecovery(shard, state, contents.log(), this::lastLogIndex),
                writer,
                new GroupEventHandler());
        var group = RaftGroup.valueOf(
                RaftGroupId.valueOf(lasting.shard().groupId()), RaftPeerConverter.peers(contents.first()));
        var last = contents.last();
        var alone = last.size() == 1 && last.get(0).id().equals(node.self().id());
        var lag = new FollowerLag(
                node.settings().followerLag(), node.settings().thirdCopyWait().isZero() ? 2 : 3, ticker);
        server = node.server(group, machine, lasting.directory().raft(), alone, lag);
        division = server.getDivision(group.getGroupId());
        timeouts = ElectionTimeouts.install(shard, division, ticker);
        pauses = new ProcessPauseMonitor(server, timeouts);

        isolation = new IsolationCheck(node.self().id(), node.settings().electionTimeoutMin(), this::isCutOffFrom);
        client = new GroupClient(writer, lasting, server, division, lag);
        membership = client.membership();
        time = timekeeping();
        leaderRole = newLeaderRole();
        unsound = new DamagedLeaderMonitor(shard, leaderRole, state::damaged);
        checkpoints = new CheckpointScheduler(
                shard, node.settings(), machine.checkpoints(), client, node.space(), state, ticker);
        disks = new MemberDisks(
                node.self().id(),
                member -> RetainedLog.of(
                        node.peers(), member.peerAddress(), shard, node.self().id()),
                ticker);
        handOverAt = ticker.getAsLong();
        var figures = lasting.figures();
        var readers = new LogReaders(shard, ticker, figures::logBytes, node.space());
        entries = new RatisCommittedLog(division::getRaftLog, node.space(), readers, figures::bytesAfter);
        purge = new LogPurger(
                this::purgeLog,
                machine.checkpoints()::index,
                node.settings().keptCheckpoints(),
                lasting.holds(),
                node.space(),
                entries);
        snapshotTransfers =
                new SnapshotTransferHandler(lasting, division, machine, checkpoints, purge, new TransferLifecycle());
        ticks = Threads.timer("raft-ticks-" + shard);
        lookups = Threads.timer("raft-lookups-" + shard);
    }

    private void halt(int exitCode, String reason, @Nullable Throwable cause) {
        failure = cause;
        node.halt().halt(exitCode, reason, cause);
    }

    private ClusterTimeKeeper timekeeping() {
        var clock = lasting.clock();
        var wrongClock = new LeaderClockMonitor(shard, clock, this::lags, this::handOver, node.nanoTicker());
        return new ClusterTimeKeeper(
                shard, node.self().id(), clock, membership::members, node.peers(), wrongClock, node.nanoTicker());
    }

    private void handOver(UUID successor, Duration limit) {
        BackgroundTasks.logFailure(leaderRole.transferLeadership(successor, limit), "transferring leadership");
    }

    private LeaderRole newLeaderRole() {
        var clock = lasting.clock();
        var around = new LogWriter.WriterEnvironment(
                shard,
                client,
                clock::millis,
                node.nanoTicker(),
                // Never shut down, because failures must be reported even after closing.
                Threads.onDemand("log-callbacks-" + shard, 1, Duration.ofSeconds(10)));
        var sound = new DamageCheckHandler(new TimekeepingHandler(lasting.handler(), time), lasting.state());
        return new LeaderRole(shard, node.self().id(), client, sound, (term, onFenced) -> {
            clock.lead();
            return new LogWriter(term, node.settings().writing(), around, onFenced);
        });
    }

    void start() throws IOException {
        server.start();
        pauses.start();
        checkEnd();
        if (!membership.includesSelf()) {
            LOG.info(
                    "Shard {}: node {} is not a member; it neither votes nor serves clients until it" + " is admitted",
                    shard,
                    node.self().label());
        }
        lasting.snapshots().setSource(snapshotTransfers);
        lasting.leaderWatch().setFollower(followerView());
        BackgroundTasks.every(ticks, TICK, this::tick);
        // Warm up protobuf's text formatting. Ratis formats the last request when the connection to a leader breaks,
        // and the first such call takes a tenth of a second.
        if (membership.members().size() > 1) {
            lookups.execute(
                    () -> LOG.trace("{}", RaftPeerProto.getDefaultInstance().toString()));
        }
        var moved = MemberAddressMonitor.of(server);
        Runnable check = () -> moved.checkAddresses(membership.members());
        lookups.execute(check);
        BackgroundTasks.every(lookups, LOOKUP_PERIOD, check);
    }

    RatisFollowerView followerView() {
        return new RatisFollowerView(
                PacedGrpc.guarded(server),
                division,
                membership,
                node.settings().electionTimeoutMin(),
                this::isCutOffFrom);
    }

    private CompletableFuture<Boolean> isCutOffFrom(Member member) {
        return ConnectProbe.isDropped(member.peerAddress(), node.settings().electionTimeoutMin());
    }

    void close() throws IOException {
        lasting.snapshots().setSource(null);
        lasting.leaderWatch().setFollower(null);
        machine.expectClose();
        ticks.shutdownNow();
        lookups.shutdownNow();
        pauses.stop();
        leaderRole.close();
        lasting.clock().follow();
        try {
            RaftServerCloser.close(server, division, CLOSE_TIME_MAX);
        } catch (CloseTimeoutException e) {
            throw e;
        } catch (IOException e) {
            lasting.state().close();
            throw e;
        }
        // Ratis does not close the state machine if it never got as far as starting it.
        lasting.state().close();
    }

    private long lastLogIndex() {
        return division.getRaftLog().getNextIndex() - 1;
    }

    private void purgeLog(long index) {
        BackgroundTasks.logFailure(division.getRaftLog().purge(index), "purging the log");
    }

    private void tick() {
        try {
            checkEnd();
            var contact = LeaderContact.of(division);
            timeouts.update(contact);
            leaderRole.leadership().ifPresent(leadership -> leadership.log().fenceIfOverdue());
            fenceIfMajorityIsLost(contact);
            leaderRole.stepDownIfStuck();
            client.thirdCopy().tick();
            time.tick();
            lasting.leaderWatch().poll();
            unsound.check();
            lasting.snapshots().expire();
            purge.purge();
            snapshotTransfers.catchUp();
            checkpoints.requestIfDue();
            checkDisks();
        } catch (RuntimeException | Error e) {
            // Ratis closes the log of a removed member before this node learns of the removal.
            if (e instanceof RuntimeException
                    && division.getInfo().getLifeCycleState().isClosingOrClosed()) {
                LOG.debug("Shard {}: skipped the periodic checks, because the Raft group is closing", shard, e);
                return;
            }
            LOG.error(
                    "Shard {}: a periodic check of the Raft group (elections, checkpoints and snapshot transfers) failed and will be retried",
                    shard,
                    e);
        }
    }

    private void checkDisks() {
        disks.poll(division.getInfo().isLeader() ? membership.members() : List.of());
        var now = node.nanoTicker().getAsLong();
        if (leaderRole.leadership().isPresent() && now - handOverAt >= 0) {
            node.space().successorSpareBytes().ifPresent(spareBytes -> makeWay(spareBytes, now));
        }
    }

    private void makeWay(long spareBytes, long now) {
        disks.successor(lags(), spareBytes).ifPresent(successor -> {
            LOG.warn("Shard {}: transferring leadership, because the disk of this node is nearly full", shard);
            handOverAt = now + 3 * FULL_DISK_HAND_OVER_MAX.toNanos();
            handOver(successor, FULL_DISK_HAND_OVER_MAX);
        });
    }

    /** Ends a leadership that has lost its majority, in the two cases in which Ratis would take long to do so. */
    private void fenceIfMajorityIsLost(LeaderContact contact) {
        var leadership = leaderRole.leadership();
        var silence = leadership.isPresent() ? contact.silence() : Duration.ZERO;
        if (isolation.isIsolated(silence, membership.members())) {
            leadership.ifPresent(ended -> ended.log().fence("the network has cut this node off from the majority"));
        } else if (membership.awaitsNewMember() && isMajoritySilent()) {
            // Ratis suspends its own check while a new member is catching up, which can take hours.
            leadership.ifPresent(ended -> ended.log().fence("a majority of the members does not respond"));
        }
    }

    private boolean isMajoritySilent() {
        var silenceMillisMax = 2L * timeouts.maxRpcTimeoutMs();
        var silent = lags().stream()
                .filter(lag -> lag.silenceMillis() > silenceMillisMax)
                .count();
        return 2 * silent >= membership.members().size();
    }

    private void checkEnd() {
        if (verdict != GroupCloseDetector.CloseReason.GOING_ON) {
            return;
        }
        var closed = division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSED;
        verdict = end.verdict(node.nanoTicker().getAsLong(), closed, membership.includesSelf());
        switch (verdict) {
            case GOING_ON -> {}
            case FAILED ->
                node.halt()
                        .halt(
                                HaltHandler.LOG_FAILED,
                                "shard " + shard + ": Ratis closed the Raft group after a failure; see the earlier log"
                                        + " lines",
                                failure);
            case REMOVED -> leave(true);
            case NOT_ADMITTED -> leave(false);
        }
    }

    private void leave(boolean wasMember) {
        Threads.start("raft-leaving-" + shard, () -> ending.leave(this, wasMember));
    }

    /** Transfers leadership to another node, and stops this node from starting elections. */
    CompletableFuture<Void> retire() {
        client.pauseElections();
        return leaderRole.retire();
    }

    Participation part() {
        return membership.includesSelf() ? Participation.MEMBER : Participation.JOINING;
    }

    LeaderRole leaderRole() {
        return leaderRole;
    }

    Membership membership() {
        return membership;
    }

    GroupClient client() {
        return client;
    }

    MemberDisks disks() {
        return disks;
    }

    CheckpointScheduler checkpoints() {
        return checkpoints;
    }

    /** Returns the committed entries of the log. */
    RatisCommittedLog entries() {
        return entries;
    }

    SnapshotTransferHandler snapshotTransfers() {
        return snapshotTransfers;
    }

    long currentTerm() {
        return division.getInfo().getCurrentTerm();
    }

    ReplicationMetricsSnapshot figures() {
        return lasting.figures().of(division);
    }

    List<ReplicaLag> lags() {
        return lasting.figures().lags(division);
    }

    GroupView view() {
        return GroupView.of(division);
    }

    RaftStatus status() {
        var info = division.getInfo();
        var leader = info.getLeaderId();
        return new RaftStatus(
                shard,
                info.isLeader(),
                leader == null ? null : UUID.fromString(leader.toString()),
                info.getCurrentTerm(),
                info.getLastAppliedIndex(),
                division.getRaftLog().getLastCommittedIndex(),
                division.getRaftLog().getFlushIndex(),
                machine.checkpoints().index(),
                machine.requestedSnapshotIndex());
    }

    private final class TransferLifecycle implements SnapshotTransferHandler.Lifecycle {
        @Override
        public void reopen(DownloadedSnapshot snapshot) {
            ending.reopen(RunningMember.this, snapshot);
        }

        @Override
        public void closeForTransfer(long indexMin) {
            ending.closeForTransfer(RunningMember.this, indexMin);
        }
    }

    /** Handles the events of the state machine. No event arrives before the member is started. */
    private final class GroupEventHandler implements GroupEventListener {
        @Override
        public void leaderReady(long term) {
            leaderRole.onReady(term);
        }

        @Override
        public void leadershipLost() {
            leaderRole.onLost(currentTerm());
            lasting.clock().follow();
        }

        @Override
        public void leaderChanged() {
            lasting.figures().leaderChanged();
            lasting.handler().leaderChanged();
            snapshotTransfers.leaderChanged();
        }

        @Override
        public void applied(long index, int bytes) {
            lasting.figures().applied(index, bytes);
        }

        @Override
        public void checkpointBegins() {
            lasting.figures().checkpointBegins();
        }

        @Override
        public void checkpointEnds(long index) {
            lasting.figures().checkpointEnds();
            // Ratis looks up the snapshot index only when it purges, but a leader may ask for it earlier.
            division.getRaftLog().updateSnapshotIndex(index);
            purge.purge();
        }

        @Override
        public CompletableFuture<@Nullable TermIndex> snapshotTransferNeeded(String leaderAddress, long firstInLog) {
            return snapshotTransfers.onTransferNeeded(leaderAddress, firstInLog);
        }

        @Override
        public void closedByRatis() {
            end.closing(node.nanoTicker().getAsLong());
        }

        @Override
        public void notAMember() {
            end.notAMember();
        }
    }
}
