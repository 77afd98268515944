/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.shard.Shard;
import io.quorummq.replication.consensus.CommittedLog;
import io.quorummq.replication.consensus.GroupMember;
import io.quorummq.replication.consensus.GroupMembership;
import io.quorummq.replication.consensus.GroupView;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.consensus.RaftStatus;
import io.quorummq.replication.consensus.ReplicationMetricsSnapshot;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.replication.state.ReplicatedState;
import io.quorummq.replication.store.LogPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One process's member of a {@link SimulatedGroup}. It applies the log to the real store, and runs the real leader code. */
final class SimulatedMember implements GroupMember, GroupMembership {
    private static final long TIMEOUT_NANOS = Duration.ofMillis(1500).toNanos();

    final SimulatedNode node;
    final SimulatedScheduler scheduler;
    private final EventLoop loop;
    private final SimulatedGroup group;
    private final Shard shard;
    private final RaftStorage fresh;
    private final SimulatedLeaderRole role;
    private RaftMember.Participation closedAs = RaftMember.Participation.CLOSED;
    private @Nullable RaftStorage storage;
    private @Nullable SimulatedMember leader;
    private long heardAt;
    private int applied;
    private int applying;

    SimulatedMember(
            SimulatedCluster cluster,
            SimulatedNode node,
            SimulatedScheduler scheduler,
            Shard shard,
            RaftStorage fresh) {
        this.node = node;
        this.scheduler = scheduler;
        this.shard = shard;
        this.fresh = fresh;
        loop = cluster.loop;
        group = node.raftLogs.getOrDefault(shard.number(), fresh).group;
        role = new SimulatedLeaderRole(cluster, group, this, shard.leaderBroker());
    }

    RaftStorage storage() {
        return Objects.requireNonNull(storage);
    }

    ClusterFiles files() {
        return new ClusterFiles(() -> shard.state().store());
    }

    private MemoryDisk disk() {
        return (MemoryDisk) shard.state().disk();
    }

    SimulatedGroup.Configuration configuration() {
        if (storage == null) {
            throw new IllegalStateException("shard " + shard.name() + " is closed on this node");
        }
        return storage.length == 0
                ? new SimulatedGroup.Configuration(storage.founders, List.of())
                : group.log.get(storage.length - 1).configuration();
    }

    boolean votes() {
        return isOpen() && configuration().includes(id());
    }

    boolean isResponsive() {
        return !node.isDiskFull() && !scheduler.isPaused();
    }

    boolean leads() {
        return leader == this;
    }

    @Override
    public void open(RaftMember.StartupMode mode) throws IOException {
        if (!scheduler.step() || node.isDiskFull()) {
            throw new IOException("the Raft log cannot be written");
        }
        var stored = node.raftLogs.get(shard.number());
        loop.require(
                stored == null ? mode != RaftMember.StartupMode.RESTART : stored.id.equals(id()),
                Invariant.REPLICAS_KEPT,
                () -> node + " opens shard " + shard.name() + " without the vote of that replica");
        if (stored == null) {
            stored = fresh;
            stored.initialFiles = fresh.founders.isEmpty() ? null : new MemoryDisk().copyFrom(disk());
            node.raftLogs.put(shard.number(), stored);
        }
        storage = stored;
        recover();
        group.opened(this);
    }

    private void recover() throws IOException {
        applied = 0;
        applying = 0;
        shard.state().recover(storage().length == 0 ? -1 : group.firstIndex + storage().length - 1);
    }

    /** Receives the leader's log, and before that its initial files if this replica has none. */
    void follow(SimulatedMember from, long term, MemoryDisk initialFiles) {
        if (storage().initialFiles == null) {
            storage().initialFiles = initialFiles;
            disk().copyFrom(initialFiles);
            try {
                recover();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        storage().term = term;
        storage().length = group.log.size();
        setLeader(from);
        if (applying < storage().length) {
            var length = storage().length;
            applying = length;
            scheduler.schedule(node.applyDelay().plus(loop.millis(0, 30)), () -> applyUpTo(length));
        }
    }

    void applyUpTo(int length) {
        for (; isOpen() && applied < length; applied++) {
            var entry = group.log.get(applied);
            if (entry.operations().isPresent()) {
                var outcome = shard.state()
                        .apply(
                                group.firstIndex + applied,
                                entry.term(),
                                entry.operations().get().duplicate());
                loop.require(
                        outcome == ReplicatedState.Outcome.APPLIED,
                        Invariant.NO_DATA_LOST,
                        () -> "the files of shard " + shard.name() + " on " + node + " differ from the leader's");
            } else {
                shard.state().skip(new LogPosition(entry.term(), group.firstIndex + applied));
            }
        }
    }

    void becomeLeader(long term) {
        storage().term = term;
        setLeader(this);
        role.begin(term);
    }

    void stepDown(long term) {
        if (leads() && storage().term == term) {
            setLeader(null);
        }
    }

    private void setLeader(@Nullable SimulatedMember next) {
        heardAt = loop.now();
        if (leader != next) {
            leader = next;
            role.fence("the leader has changed");
            shard.leaderBroker().leaderChanged();
        }
    }

    /** Gives up on a leader that has been silent, or on a leadership that cannot commit. */
    void tick() {
        if (leads()
                && group.leader().equals(Optional.of(this))
                && lags().stream().filter(lag -> lag.silenceMillis() == 0).count()
                        >= members().size() / 2) {
            heardAt = loop.now();
        } else if (leader != null
                && !scheduler.isPaused()
                && loop.now() - heardAt > TIMEOUT_NANOS
                && loop.chance(0.3)) {
            setLeader(null);
        }
    }

    void removed() {
        close();
        closedAs = RaftMember.Participation.REMOVED;
    }

    @Override
    public void close() {
        if (isOpen()) {
            setLeader(null);
            group.closed(this);
            storage = null;
            shard.state().close();
        }
    }

    @Override
    public void discard() {
        close();
    }

    @Override
    public UUID id() {
        return fresh.id;
    }

    @Override
    public boolean isOpen() {
        return storage != null;
    }

    @Override
    public RaftMember.Participation part() {
        if (!isOpen()) {
            return closedAs;
        }
        return votes() ? RaftMember.Participation.MEMBER : RaftMember.Participation.JOINING;
    }

    @Override
    public RaftStatus status() {
        var last = group.firstIndex + storage().length - 1;
        return new RaftStatus(
                shard.name(),
                leads(),
                leader == null ? null : leader.id(),
                storage().term,
                group.firstIndex + applied - 1,
                last,
                last,
                -1,
                -1);
    }

    @Override
    public Optional<GroupView> view() {
        if (!votes()) {
            return Optional.empty();
        }
        var other = Optional.ofNullable(leader)
                .filter(one -> one != this)
                .flatMap(one -> members().stream()
                        .filter(member -> member.id().equals(one.id()))
                        .findAny());
        return Optional.of(new GroupView(
                storage().term,
                leads(),
                other,
                group.firstIndex + applied - 1,
                OptionalLong.empty(),
                Duration.ofNanos(TIMEOUT_NANOS)));
    }

    @Override
    public List<ReplicaLag> lags() {
        return leads()
                ? members().stream()
                        .filter(member -> !member.id().equals(id()))
                        .map(role::lagOf)
                        .toList()
                : List.of();
    }

    @Override
    public GroupMembership membership() {
        return this;
    }

    @Override
    public List<Member> members() {
        return configuration().members();
    }

    @Override
    public boolean changing() {
        return !configuration().previous().isEmpty();
    }

    @Override
    public CompletableFuture<Void> change(List<Member> now, List<Member> next) {
        return scheduler.step() ? group.change(this, now, next) : new CompletableFuture<>();
    }

    @Override
    public boolean isServing() {
        return shard.serving().isPresent();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(UUID successor, Duration limit) {
        return role.handOver(Optional.of(successor));
    }

    @Override
    public void abdicate(String reason) {
        throw new UnsupportedOperationException("the simulation has no watchdog");
    }

    @Override
    public CompletableFuture<Void> resign() {
        return role.handOver(Optional.empty());
    }

    @Override
    public CompletableFuture<Void> retire() {
        return resign();
    }

    @Override
    public void startFirstElection() {
        if (isOpen() && group.log.isEmpty()) {
            group.elect(this);
        }
    }

    @Override
    public CompletableFuture<LogPosition> verify() {
        return CompletableFuture.completedFuture(shard.state().store().applied());
    }

    @Override
    public ReplicationMetricsSnapshot figures() {
        return new ReplicationMetricsSnapshot(
                shard.name(), "", 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, List.of(), 0, 0, 0, 0);
    }

    @Override
    public boolean isReceivingSnapshot() {
        return false;
    }

    @Override
    public long snapshotBytesReceived() {
        return 0;
    }

    @Override
    public CommittedLog committedLog() {
        throw new UnsupportedOperationException("backups are not simulated");
    }

    @Override
    public CompletableFuture<Void> repair(Duration limit) {
        throw new UnsupportedOperationException("damaged files are not simulated");
    }

    @Override
    public boolean isThirdCopyMissing() {
        return false;
    }
}
