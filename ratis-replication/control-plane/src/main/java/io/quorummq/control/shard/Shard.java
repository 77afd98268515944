/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.NodeRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.LeadershipTransferResponse;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.ShardLeader;
import io.quorummq.core.thread.OffsetClock;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.consensus.GroupMember;
import io.quorummq.replication.consensus.GroupView;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.consensus.ReplicationMetricsSnapshot;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerServiceRegistry;
import io.quorummq.replication.state.BackgroundScrubber;
import io.quorummq.replication.state.StoreState;
import io.quorummq.replication.store.FileTable;
import io.quorummq.replication.time.ClusterClock;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One Raft group as this node sees it. It tracks the leader, holds the local replica if there is one, and runs the broker
 * while this node is the leader.
 */
public final class Shard implements AutoCloseable {
    /** Ends the messages about a missing majority. */
    public static final String RECOVERY_HINT =
            "If most nodes are lost for good, see docs/operations/disaster-recovery.md";

    private final ReplicaSpec spec;
    private final ShardId id;
    private final InstantSource wall;
    private final Scheduler scheduler;
    private final BooleanSupplier isListed;
    private final ShardCommands commands;
    private final ClusterClock clock;
    private final OffsetClock queueClock;
    private final ChangeNotifier change;
    private final LeaderBrokerLifecycle leaderBroker;
    private final RaftLeaderAccess leader;
    private volatile @Nullable LocalReplica replica;
    private volatile ReportedLeader reported = ReportedLeader.UNKNOWN;

    /**
     * Creates the shard without a replica.
     *
     * @param activation creates the broker when this node becomes the leader
     * @param isListed tells whether the layout lists a voting replica on this node
     */
    public Shard(
            ReplicaSpec spec,
            InstantSource wall,
            LeaderBrokerLifecycle.BrokerPreparer activation,
            BooleanSupplier isListed,
            ShardCommands.Handlers handlers,
            PeerClient peers,
            Scheduler scheduler) {
        this.spec = spec;
        this.wall = wall;
        this.scheduler = scheduler;
        this.isListed = isListed;
        id = spec.id();
        commands = new ShardCommands(this, handlers, peers, scheduler);
        services().add(commands);
        clock = new ClusterClock(wall, scheduler::nanoTime);
        queueClock = new OffsetClock(clock);
        change = new ChangeNotifier(scheduler);
        leaderBroker = new LeaderBrokerLifecycle(
                spec.number(), () -> requireReplica().stateOnceOpen(), activation, change, scheduler::nanoTime);
        leader = new RaftLeaderAccess(this::broker, this::otherLeader, peers, change);
    }

    /** Gives this node a replica with whatever files the shard's directory has, without opening it. */
    public void createReplica(long scrubBytesPerSecond) {
        replica = new LocalReplica(spec, scrubBytesPerSecond, wall, scheduler);
    }

    /** Returns whether this node has a replica, which may be closed or still joining. */
    public boolean hasReplica() {
        return replica != null;
    }

    /** Returns whether the layout lists a voting replica on this node. */
    public boolean isListed() {
        return isListed.getAsBoolean();
    }

    /**
     * Joins the Raft group. The member is closed during a snapshot transfer from another node and reopens
     * automatically.
     *
     * @param factory creates the member from this shard's {@link #state}, {@link #clock} and {@link #leaderBroker}
     */
    public void open(Supplier<GroupMember> factory, RaftMember.StartupMode formation) throws IOException {
        requireReplica().open(factory, formation);
    }

    /** Closes the replica for good, and leaves its files to the caller. It must no longer be a member of the shard. */
    public void discardReplica() throws IOException {
        requireReplica().discard();
        replica = null;
        change.signal();
    }

    private Optional<LocalReplica> replica() {
        return Optional.ofNullable(replica);
    }

    private LocalReplica requireReplica() {
        return replica().orElseThrow(() -> new IllegalStateException("this node has no replica of shard " + name()));
    }

    /** Returns whether this node is the only member of the group. */
    public boolean isSingleMember() {
        return running().filter(one -> one.membership().members().size() == 1).isPresent();
    }

    /** Returns whether this node's replica has learned that it was removed from the group. */
    public boolean isRemoved() {
        return member().filter(one -> one.part() == RaftMember.Participation.REMOVED)
                .isPresent();
    }

    public String name() {
        return id.name();
    }

    public int number() {
        return spec.number();
    }

    /** Returns the port on which this replica listens for the other nodes. */
    public PeerPort port() {
        return spec.port();
    }

    /** Returns the services of this replica's port. */
    public PeerServiceRegistry services() {
        return spec.port().services();
    }

    public ShardCommands commands() {
        return commands;
    }

    /** Transfers the leadership, and completes when the node serves the shard or has failed to. */
    public CompletableFuture<LeadershipTransferResponse> transferLeadership(String node) {
        return commands.execute(
                Call.of(AdminCommands.TRANSFER, new NodeRequest(node)).withTimeout(ShardCommands.LEADER_MAX));
    }

    /** Returns the endpoint of this replica. */
    public NodeAddress address() {
        return addressOn(spec.node());
    }

    /** Returns the endpoint of this shard's replica on the node with the given peer endpoint. */
    public NodeAddress addressOn(NodeAddress node) {
        return replicaAddress(number(), node);
    }

    /** Returns the endpoint of a shard's replica on the node with the given peer endpoint. */
    public static NodeAddress replicaAddress(int shard, NodeAddress node) {
        return new NodeAddress(node.host(), ReplicationSettings.shardPort(node.port(), shard));
    }

    /** Returns the member that a node of the cluster is in this shard. */
    public Member replicaOn(Member node) {
        return new Member(node.id(), node.label(), node.host(), ReplicationSettings.shardPort(node.port(), number()));
    }

    /** Returns the voting members, or an empty list while this replica is closed or has not joined. */
    public List<Member> members() {
        return running().map(here -> here.membership().members()).orElse(List.of());
    }

    /** Returns the voting member with the given label, or rejects the request that names it. */
    public Member requireMember(String label) throws PeerRejectedException {
        var members = raft().membership().members();
        return members.stream()
                .filter(one -> one.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new PeerRejectedException("there is no node " + label + " in "
                        + (number() == 0 ? "the cluster" : "shard " + name()) + "; its nodes are "
                        + members.stream().map(Member::label).collect(Collectors.joining(", "))));
    }

    public UUID cluster() {
        return spec.cluster();
    }

    public ShardId id() {
        return id;
    }

    /** Returns the replicated files, or throws {@link IllegalStateException} if this node has no replica. */
    public StoreState state() {
        return requireReplica().state();
    }

    /** Returns the table of the replicated files, if this node has them and they are open. */
    public Optional<FileTable> openFiles() {
        return Optional.ofNullable(replica).flatMap(local -> local.state().openFiles());
    }

    /** Returns the clock that the queues use. It shows the cluster time unless a test has advanced it. */
    public OffsetClock queueClock() {
        return queueClock;
    }

    /** Returns the cluster clock. */
    public ClusterClock clock() {
        return clock;
    }

    /**
     * Returns this node's Raft member, whether open or closed. The result is empty until the member has been opened
     * once.
     */
    public Optional<GroupMember> member() {
        return replica().flatMap(LocalReplica::member);
    }

    /** Returns this node's Raft member, or throws if it has never been opened. */
    public GroupMember raft() {
        return member().orElseThrow(() -> new IllegalStateException(
                "this node has not joined its cluster yet, so its Raft member is not available"));
    }

    /** Returns this node's Raft member if it is currently open. */
    public Optional<GroupMember> running() {
        return member().filter(GroupMember::isOpen);
    }

    public LeaderBrokerLifecycle leaderBroker() {
        return leaderBroker;
    }

    /** Returns the current leader context, if this node is serving. Callers must not cache the result. */
    public Optional<LeaderContext> serving() {
        return leaderBroker.serving();
    }

    /** Returns the scrubber of this node's replica, if there is one. */
    public Optional<BackgroundScrubber> scrubbing() {
        return replica().map(LocalReplica::scrubbing);
    }

    /** Returns the accessor for the leader that serves this shard's queues. */
    public ShardLeader leader() {
        return leader;
    }

    /** Returns the broker if this node is the leader. */
    public Optional<Broker> broker() {
        return serving().map(now -> now.broker().broker());
    }

    private boolean isLeader() {
        return running().filter(one -> one.status().leads()).isPresent();
    }

    /** Returns the current leader if it is another node. */
    public Optional<Member> otherLeader() {
        return otherLeaderOfReplica()
                .or(() -> number() == 0 ? Optional.empty() : view().flatMap(GroupView::otherLeader));
    }

    /**
     * Returns what this node knows about the leader. That comes from its own replica if it votes, and otherwise from the
     * replicas on other nodes. The result is empty if neither is available.
     */
    public Optional<GroupView> view() {
        var now = reported;
        return voterView()
                .or(() -> now.equals(ReportedLeader.UNKNOWN)
                        ? Optional.empty()
                        : Optional.of(now.asView(spec.electionTimeout())));
    }

    /** Returns the view of this node's replica if it votes. One that was removed may not know that, but has no leader. */
    public Optional<GroupView> voterView() {
        return member().flatMap(GroupMember::view).filter(own -> own.hasLeader() || isListed());
    }

    /** Returns the leader that the replicas on other nodes name. */
    public Optional<Member> reportedLeader() {
        return reported.leader();
    }

    /** Updates what the replicas on other nodes report. Must be called from one thread at a time. */
    public void report(ReportedLeader now) {
        if (!now.equals(reported)) {
            reported = now;
            change.signal();
        }
    }

    private Optional<Member> otherLeaderOfReplica() {
        return running().flatMap(here -> {
            var leads = here.status().leader();
            return here.membership().members().stream()
                    .filter(one -> one.id().equals(leads) && !one.id().equals(here.id()))
                    .findFirst();
        });
    }

    /** Returns the endpoint of the leader's replica, whether or not the leader runs an engine. */
    public Optional<NodeAddress> leaderAddress() {
        return isLeader() ? Optional.of(address()) : otherLeader().map(Member::peerAddress);
    }

    /** Returns the error for a request that needs the leader. */
    public PeerRejectedException noLeader() {
        return new PeerRejectedException(
                ErrorKind.UNAVAILABLE,
                (number() == 0 ? "the cluster" : "shard " + name())
                        + " currently has no leader: try again in a moment. " + RECOVERY_HINT);
    }

    /** Returns the peer endpoints of the group's other members. */
    public List<NodeAddress> otherAddresses() {
        return running().stream()
                .flatMap(here -> here.membership().members().stream()
                        .filter(one -> !one.id().equals(here.id())))
                .map(Member::peerAddress)
                .toList();
    }

    /** Returns the hosts of the group's members. */
    public List<String> hosts() {
        return members().stream().map(Member::host).toList();
    }

    /** Returns whether this node is serving as the leader or knows that another node is the leader. */
    public boolean knowsLeader() {
        return serving().isPresent() || otherLeader().isPresent();
    }

    /** Returns a future that completes when the leadership state reported by the methods above may have changed. */
    public CompletableFuture<Void> nextChange() {
        return change.next();
    }

    /** Returns a description of what the shard is waiting for before it can serve clients. */
    public String startState() {
        if (hasReplica() && running().isEmpty()) {
            return "reading the Raft log and the data files";
        }
        if (otherLeader().isPresent()) {
            return "catching up with the leader";
        }
        return isLeader()
                ? "this node is the leader and is loading its queues"
                : "waiting for a leader: a majority of the nodes must be running. " + RECOVERY_HINT;
    }

    /** Returns the state to report while this node is the leader but is not serving yet. */
    public Optional<String> activationState() {
        return Optional.of(ReplicaStatus.OPENING).filter(opening -> isLeader() && !isActivated());
    }

    /** Returns whether this node has finished becoming the leader. */
    public boolean isActivated() {
        return serving().isPresent() || leaderBroker.sealed().isPresent();
    }

    /** Returns a description of the known corruption in this replica, if any. */
    public Optional<String> damage() {
        return replica().flatMap(local -> local.repair().problem());
    }

    /** Starts a repair of corrupt files if one is needed. */
    public void repairFilesIfNeeded() {
        replica().ifPresent(local -> local.repair().repairIfNeeded());
    }

    /** Returns the replication statistics, for use in metrics. */
    public Optional<ReplicationMetricsSnapshot> figures() {
        return member().map(GroupMember::figures);
    }

    public List<ReplicaLag> lags() {
        return running().map(GroupMember::lags).orElse(List.of());
    }

    /** Transfers leadership if this node is the leader, and stops participating in the Raft group. */
    @Override
    public void close() {
        replica().ifPresent(LocalReplica::close);
    }
}
