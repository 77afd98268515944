/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Unattended;
import io.quorummq.replication.consensus.Standing.Closed;
import io.quorummq.replication.consensus.Standing.Installing;
import io.quorummq.replication.consensus.Standing.Open;
import io.quorummq.replication.consensus.Standing.Removed;
import io.quorummq.replication.consensus.Standing.Stuck;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.identity.MemberIdentity;
import io.quorummq.replication.installation.Fetch.Fetched;
import io.quorummq.replication.installation.Installer;
import io.quorummq.replication.leadership.Lag;
import io.quorummq.replication.leadership.LeaderRole;
import io.quorummq.replication.leadership.LeadershipHandler;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.ratis.CloseTimeoutException;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node as a member of one Raft group. It can be closed and opened again inside the process; each opening begins with the log on
 * disk and a fresh {@link LeaderRole}.
 */
public final class RaftMember implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMember.class);
    private static final Duration FOR_EVER = Duration.ofDays(10_000);

    private final LocalNode node;
    private final ShardId shard;
    private final GroupDirectory directory;
    private final LastingParts lasting;
    private final Optional<Installer> installer;
    private volatile Standing standing = new Closed();

    /** Whether this node may begin with an empty vote: only while a group is being formed, or under a new uuid. */
    public enum Formation {
        /** The group is being formed, by all its first members. */
        FIRST_START,
        /** The group is there and will admit this node, under a uuid never used before: until then it neither votes nor stands. */
        JOINING,
        /** Whatever it was, it goes on. */
        RESTART;

        /** Returns how a member in this state must be opened. */
        public static Formation of(MemberIdentity.State state) {
            if (!state.mayBeginEmpty()) {
                return RESTART;
            }
            return state == MemberIdentity.State.NEW ? FIRST_START : JOINING;
        }

        /** Once begun, a first start goes on; one that waits to be admitted goes on waiting. */
        Formation again() {
            return this == FIRST_START ? RESTART : this;
        }
    }

    /** What this node is to its group. */
    public enum Part {
        /** It takes no part: not opened, or closed. */
        CLOSED,
        /** It runs and waits to be admitted, neither voting nor serving. */
        JOINING,
        MEMBER,
        /** The group goes on without it, for ever: it has closed itself. */
        REMOVED
    }

    /**
     * @param members all members of a group that is being formed; they matter at the first start only, and nobody is there for a node
     *     that is to be admitted
     * @param state recovered at each opening and closed at each closing
     */
    public RaftMember(
            LocalNode node,
            ShardId shard,
            List<Member> members,
            ReplicatedState state,
            ClusterClock clock,
            LeadershipHandler handler) {
        this.node = node;
        this.shard = shard;
        directory = new GroupDirectory(node, shard, members);
        lasting = LastingParts.of(node, shard, directory, state, clock, handler);
        installer = lasting.installer();
        node.port()
                .services()
                .add(lasting.snapshots())
                .add(new ClockService(shard.name(), clock, this::currentTerm))
                .add(lasting.leaderWatch());
    }

    /**
     * Checks the log, repairs a torn tail, and takes part in the group. Where the files do not reach up to the log, the node stays
     * closed until it has got another node's, and opens by itself: see {@link #isInstalling}.
     *
     * @throws CorruptLogException the log is damaged: nothing was changed
     * @throws IOException a restart without a vote file, a foreign directory, a port in use, or a disk that fails
     */
    public synchronized void open(Formation formation) throws IOException {
        standing.requireClosed(shard);
        if (isInstalling()) {
            throw new IllegalStateException("shard " + shard.name() + " is receiving a snapshot from another node");
        }
        openNow(formation);
    }

    private void openNow(Formation formation) throws IOException {
        var contents = directory.prepare(formation);
        var opened = new RunningMember(lasting, contents, new Ending());
        try {
            opened.start();
        } catch (CompletionException e) {
            opened.close();
            var missing = MissingEntriesException.in(e);
            var others = directory.others(contents);
            if (missing.isPresent() && installer.isPresent() && !isInstalling() && !others.isEmpty()) {
                LOG.error("{}", missing.get().getMessage());
                Unattended.logFailure(
                        installClosed(formation.again(), others, missing.get().indexWanted(), FOR_EVER),
                        "opening with the files of another node");
                return;
            }
            var cause = FutureFailure.cause(e);
            throw new IOException("shard " + shard.name() + " could not be opened: " + cause.getMessage(), cause);
        } catch (IOException | RuntimeException | Error e) {
            opened.close();
            throw e;
        }
        standing = new Open(opened, formation.again());
        installer.ifPresent(Installer::start);
    }

    /** Whether this node is taking files from another one, be it open meanwhile or closed. */
    public boolean isInstalling() {
        return installer.isPresent() && installer.get().running();
    }

    /**
     * Makes the files good: closes, copies from another node whatever differs, and opens again. Completes when it is open; fails
     * when nobody sent anything within the limit, and then it is open on the files it had.
     */
    public CompletableFuture<Void> repair(Duration limit) throws IOException {
        installer
                .orElseThrow(() -> new IllegalStateException("shard " + shard.name() + " has no files"))
                .stop();
        synchronized (this) {
            if (isInstalling()) {
                throw new IOException("shard " + shard.name() + ": another snapshot transfer is still in progress");
            }
            if (!(standing instanceof Open open)) {
                throw closed();
            }
            var last = open.member().installation();
            var indexMin = last.indexBeforeLog();
            var others = last.others();
            closeNow();
            return installClosed(open.again(), others, indexMin, limit);
        }
    }

    /** Log and vote stay as they are: an installed state may reach further than the log, but never may a gap come before it. */
    private CompletableFuture<Void> installClosed(
            Formation again, List<NodeAddress> others, long indexMin, Duration limit) {
        standing = new Installing(again);
        return installer.orElseThrow().installClosed(() -> others, indexMin, limit, fetched -> {
            openWith(fetched);
            if (fetched == null) {
                throw new IOException("no node sent its files within " + limit);
            }
        });
    }

    private synchronized void openWith(@Nullable Fetched fetched) throws IOException {
        if (fetched != null) {
            directory.advance(fetched.configuration());
            forgetDamage();
        }
        if (standing instanceof Installing installed) {
            openAgain(installed.again());
        }
    }

    private void forgetDamage() {
        lasting.state().replica().ifPresent(replica -> replica.damage().forget());
    }

    private void openAgain(Formation formation) {
        standing = new Closed();
        try {
            openNow(formation);
        } catch (IOException | RuntimeException e) {
            halt("could not be reopened after a snapshot transfer", e);
        }
    }

    private void halt(String what, Exception failure) {
        node.halt().halt(Halt.LOG_FAILED, "shard " + shard.name() + ": " + what + ": " + failure, failure);
    }

    /**
     * Takes no part any more: fences, stops serving, lets go of port and files. Does nothing when closed.
     *
     * @throws CloseTimeoutException it did not end in time: the process has to be halted before anybody uses the files
     */
    @Override
    public void close() throws IOException {
        synchronized (this) {
            standing = standing.closing();
        }
        // without the lock: an installation may be waiting for it
        installer.ifPresent(Installer::stop);
        closeNow();
    }

    private synchronized void closeNow() throws IOException {
        var last = standing.running();
        if (last.isPresent()) {
            standing = new Closed();
            try {
                last.get().close();
            } catch (CloseTimeoutException e) {
                standing = new Stuck(e);
                throw e;
            }
        }
    }

    /** Closes, and opens again where nobody else has closed it, when what is open asks for it. */
    private final class Ending implements RunningMember.Ending {
        @Override
        public void reopen(RunningMember last) {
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
                forgetDamage();
                openAgain(open.again());
            }
        }

        @Override
        public void leave(RunningMember last, boolean wasMember) {
            // without the lock: an installation may be waiting for it
            installer.ifPresent(Installer::stop);
            synchronized (RaftMember.this) {
                if (standing.running().equals(Optional.of(last))) {
                    leaveNow(standing, wasMember);
                } else if (isOpen()) {
                    installer.ifPresent(Installer::start);
                }
            }
        }
    }

    private void leaveNow(Standing before, boolean wasMember) {
        try {
            closeNow();
            if (wasMember) {
                standing = new Removed();
                LOG.error(
                        "Shard {}: node {} (member {}) was removed from the cluster and no longer"
                                + " participates. Its data can be deleted",
                        shard.name(),
                        node.self().label(),
                        node.self().id());
            } else if (before instanceof Open open) {
                LOG.info(
                        "Shard {}: node {} is still waiting to be admitted",
                        shard.name(),
                        node.self().label());
                openNow(open.again());
            }
        } catch (IOException | RuntimeException e) {
            LOG.error("Shard {}: failed to leave the Raft group", shard.name(), e);
        }
    }

    /**
     * Gives the leadership to another node where this one has it and another can take it; this node does not lead again before it has
     * closed, which is to follow. Completes when that is done.
     */
    public CompletableFuture<Void> retire() {
        return standing.running().map(RunningMember::retire).orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /** The uuid by which this node votes. */
    public UUID id() {
        return node.self().id();
    }

    public boolean isOpen() {
        return standing.running().isPresent();
    }

    /** Whether this node leads, and how it steps down; a new one after each opening. */
    public LeaderRole leaderRole() {
        return opened().leaderRole();
    }

    public RaftStatus status() {
        return opened().status();
    }

    /** Who belongs to the group; a new one after each opening. */
    public Membership membership() {
        return opened().membership();
    }

    /** Whether this node belongs to the group; asks nobody. */
    public Part part() {
        return standing.part();
    }

    /** Begins a checkpoint soon, whatever the settings say; the log before it goes when it is finished. */
    public void checkpointSoon() {
        opened().checkpoints().request();
    }

    /**
     * Has every replica hash its state at one entry of the log, behind everything that was acknowledged before this call; to be
     * called on the leader. The hashes are asked for where the states are.
     */
    public CompletableFuture<LogPosition> verify() {
        return opened().client().send(VerificationEntry.encode()).thenApply(FileStateMachine::position);
    }

    /** The committed entries of the log, of the group as it is open now. */
    public CommittedLog committedLog() {
        return opened().entries();
    }

    /** What is measured here, also while this node is closed. */
    public ReplicationFigures figures() {
        return standing.running()
                .map(RunningMember::figures)
                .orElseGet(() -> lasting.figures().closed());
    }

    /** How far the others are behind this leader; empty elsewhere. */
    public List<Lag> lags() {
        return standing.running().map(RunningMember::lags).orElse(List.of());
    }

    /** Past the leader's writer, as a submission of an earlier term that comes late. */
    CompletableFuture<Outcome> submit(ByteBuffer entry) {
        return opened().client().submit(entry);
    }

    private long currentTerm() {
        return standing.running().map(RunningMember::currentTerm).orElse(0L);
    }

    private RunningMember opened() {
        return standing.running().orElseThrow(this::closed);
    }

    private IllegalStateException closed() {
        return new IllegalStateException("shard " + shard.name() + " is closed on this node");
    }
}
