/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.shard;

import io.quorummq.cluster.ClusterStatus.ReplicaStatus;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.ShardLeader;
import io.quorummq.core.thread.OffsetClock;
import io.quorummq.node.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.consensus.LocalNodeContext;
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
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.time.ClusterClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Raft group on this node. It holds the local replica of the files, tracks the leader, and runs the broker while
 * this node is the leader.
 */
public final class Shard implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Shard.class);
    private static final Duration SCRUB_REST = Duration.ofHours(1);

    private final ReplicaSpec spec;
    private final ShardId id;
    private final ShardCommands commands;
    private final StoreState state;
    private final ClusterClock clock;
    private final OffsetClock queueClock;
    private final ChangeNotifier change;
    private final LeaderBrokerLifecycle leaderBroker;
    private final RaftLeaderAccess leader;
    private final BackgroundScrubber scrubbing;
    private final ReplicaRepair repair;
    private @Nullable RaftMember created;
    private volatile @Nullable RaftMember member;

    /**
     * Creates the shard without opening it.
     *
     * @param activation creates the broker when this node becomes the leader
     */
    public Shard(
            ReplicaSpec spec,
            long scrubBytesPerSecond,
            InstantSource wall,
            LeaderBrokerLifecycle.BrokerPreparer activation,
            PeerClient peers,
            Executor threads) {
        this.spec = spec;
        id = spec.id();
        commands = new ShardCommands(new LeaderRequestRouter(this, peers), threads);
        services().add(commands);
        state = new StoreState(id.name(), disk(id, spec.data()), StoreSettings.DEFAULT);
        clock = new ClusterClock(wall, System::nanoTime);
        queueClock = new OffsetClock(clock);
        change = new ChangeNotifier(threads);
        leaderBroker = new LeaderBrokerLifecycle(spec.number(), state, activation, change, System::nanoTime);
        leader = new RaftLeaderAccess(this::broker, this::otherLeader, peers, change);
        scrubbing = new BackgroundScrubber(
                id.name(),
                state::store,
                new BackgroundScrubber.ScrubRate(scrubBytesPerSecond, SCRUB_REST),
                wall,
                System::nanoTime,
                state.damage()::report);
        repair = new ReplicaRepair(this::running, state.damage(), threads, System::nanoTime);
    }

    private static LocalDisk disk(ShardId id, Path data) {
        try {
            return new LocalDisk(id.filesDirectory(data));
        } catch (IOException e) {
            throw new ConfigurationException(
                    "cannot open the replicated files in this node's data directory " + data + ": " + e, e);
        }
    }

    /**
     * Joins the Raft group. The member is closed during a snapshot transfer from another node and reopens
     * automatically.
     */
    public void open(LocalNodeContext node, List<Member> firstMembers, RaftMember.StartupMode formation)
            throws IOException {
        // A member registers its peer services, so an attempt that follows a failure must use the same one.
        if (created == null) {
            created = new RaftMember(node, id, firstMembers, state, clock, leaderBroker);
        }
        created.open(formation);
        member = created;
        scrubbing.start();
    }

    /** Returns whether this node is the only member of the group. */
    public boolean isSingleMember() {
        return running().filter(one -> one.membership().members().size() == 1).isPresent();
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

    public ShardId id() {
        return id;
    }

    public StoreState state() {
        return state;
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
    public Optional<RaftMember> member() {
        return Optional.ofNullable(member);
    }

    /** Returns this node's Raft member, or throws if it has never been opened. */
    public RaftMember raft() {
        return member().orElseThrow(() -> new IllegalStateException(
                "this node has not joined its cluster yet, so its Raft member is not available"));
    }

    /** Returns this node's Raft member if it is currently open. */
    public Optional<RaftMember> running() {
        return member().filter(RaftMember::isOpen);
    }

    public LeaderBrokerLifecycle leaderBroker() {
        return leaderBroker;
    }

    /** Returns the current leader context, if this node is serving. Callers must not cache the result. */
    public Optional<LeaderContext> serving() {
        return leaderBroker.serving();
    }

    public BackgroundScrubber scrubbing() {
        return scrubbing;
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
        return running().flatMap(here -> {
            var leads = here.status().leader();
            return here.membership().members().stream()
                    .filter(one -> one.id().equals(leads) && !one.id().equals(here.id()))
                    .findFirst();
        });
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
        if (running().isEmpty()) {
            return "reading the Raft log and the data files";
        }
        if (otherLeader().isPresent()) {
            return "catching up with the leader";
        }
        return isLeader()
                ? "this node is the leader and is loading its queues"
                : "waiting for a leader: a majority of the nodes must be running";
    }

    /** Returns the state to report while this node is the leader but is not serving yet. */
    public Optional<String> activationState() {
        return Optional.of(ReplicaStatus.OPENING)
                .filter(opening -> isLeader() && serving().isEmpty());
    }

    /** Returns a description of the known corruption in this replica, if any. */
    public Optional<String> damage() {
        return repair.problem();
    }

    /** Starts a repair of corrupt files if one is needed. */
    public void repairFilesIfNeeded() {
        repair.repairIfNeeded();
    }

    /** Returns the replication statistics, for use in metrics. */
    public Optional<ReplicationMetricsSnapshot> figures() {
        return member().map(RaftMember::figures);
    }

    public List<ReplicaLag> lags() {
        return running().map(RaftMember::lags).orElse(List.of());
    }

    /** Transfers leadership if this node is the leader, and stops participating in the Raft group. */
    @Override
    public void close() {
        running().ifPresent(here -> {
            retire(here);
            try {
                here.close();
            } catch (IOException e) {
                LOG.error("Failed to close the Raft member of shard {} cleanly; the shutdown continues", id.name(), e);
            }
        });
        scrubbing.close();
    }

    private static void retire(RaftMember member) {
        try {
            member.retire().get(30, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Leadership transfer did not complete in time; shutting down anyway");
        }
    }
}
