/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.cluster.ClusterStatus.ReplicaStatus;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.Leader;
import io.quorummq.core.thread.OffsetClock;
import io.quorummq.node.LeaderBroker.Serving;
import io.quorummq.replication.consensus.LocalNode;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.consensus.ReplicationFigures;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.Lag;
import io.quorummq.replication.peer.Peers;
import io.quorummq.replication.state.Scrubbing;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One Raft group on this node: its copy of the files, who leads, and the broker while that is this node. */
final class Shard implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Shard.class);
    private static final Duration SCRUB_REST = Duration.ofHours(1);

    private final ShardId id;
    private final StoreState state;
    private final ClusterClock clock;
    private final OffsetClock queueClock;
    private final Change change;
    private final LeaderBroker leaderBroker;
    private final NodeLeader leader;
    private final Scrubbing scrubbing;
    private final Repair repair;
    private volatile @Nullable RaftMember member;

    /**
     * @param data where all data of this node live
     * @param activation makes the broker when this node leads
     */
    Shard(
            ShardId id,
            Path data,
            long scrubBytesPerSecond,
            InstantSource wall,
            LeaderBroker.Activation activation,
            Peers peers,
            Executor threads) {
        this.id = id;
        state = new StoreState(id.name(), disk(id, data), StoreSettings.DEFAULT);
        clock = new ClusterClock(wall, System::nanoTime);
        queueClock = new OffsetClock(clock);
        change = new Change(threads);
        leaderBroker = new LeaderBroker(state, activation, change, System::nanoTime);
        leader = new NodeLeader(this::broker, this::otherLeader, peers, change);
        scrubbing = new Scrubbing(
                id.name(),
                state::store,
                new Scrubbing.Pace(scrubBytesPerSecond, SCRUB_REST),
                wall,
                System::nanoTime,
                state.damage()::report);
        repair = new Repair(this::running, state.damage(), threads, System::nanoTime);
    }

    private static LocalDisk disk(ShardId id, Path data) {
        try {
            return new LocalDisk(id.filesDirectory(data));
        } catch (IOException e) {
            throw new ConfigurationException("cannot open the replicated files: " + e, e);
        }
    }

    /** Takes part in the group. While it takes files from another node it is closed, and opens by itself. */
    void open(LocalNode node, List<Member> firstMembers, RaftMember.Formation formation) throws IOException {
        var opened = new RaftMember(node, id, firstMembers, state, clock, leaderBroker);
        opened.open(formation);
        member = opened;
        scrubbing.start();
    }

    /** Whether nobody else can lead. */
    boolean isAlone() {
        return running().filter(one -> one.membership().members().size() == 1).isPresent();
    }

    String name() {
        return id.name();
    }

    ShardId id() {
        return id;
    }

    StoreState state() {
        return state;
    }

    /** The time by which its queues go: the cluster's, unless a test has put it forward. */
    OffsetClock queueClock() {
        return queueClock;
    }

    /** The cluster's time. */
    ClusterClock clock() {
        return clock;
    }

    /** This node as a member of the group, be it open or closed, once it has been open. */
    Optional<RaftMember> member() {
        return Optional.ofNullable(member);
    }

    /** The same where it has to be there. */
    RaftMember raft() {
        return member().orElseThrow(() -> new IllegalStateException("this node has not joined its cluster yet"));
    }

    /** The same while it is open. */
    Optional<RaftMember> running() {
        return member().filter(RaftMember::isOpen);
    }

    LeaderBroker leaderBroker() {
        return leaderBroker;
    }

    /** What serves while this node leads; ask again each time. */
    Optional<Serving> serving() {
        return leaderBroker.serving();
    }

    Scrubbing scrubbing() {
        return scrubbing;
    }

    /** Who serves its queues. */
    Leader leader() {
        return leader;
    }

    /** The broker, while this node leads. */
    Optional<Broker> broker() {
        return serving().map(now -> now.broker().broker());
    }

    private boolean leads() {
        return running().filter(one -> one.status().leads()).isPresent();
    }

    /** The member that leads, when it is another than this node. */
    Optional<Member> otherLeader() {
        return running().flatMap(here -> {
            var leads = here.status().leader();
            return here.membership().members().stream()
                    .filter(one -> one.id().equals(leads) && !one.id().equals(here.id()))
                    .findFirst();
        });
    }

    /** Where the nodes that take part in it are. */
    List<String> hosts() {
        return running()
                .map(here ->
                        here.membership().members().stream().map(Member::host).toList())
                .orElse(List.of());
    }

    /** Whether requests can be served here: this node leads, or knows who does. */
    boolean isReady() {
        return serving().isPresent() || otherLeader().isPresent();
    }

    /** Whether the ports of the broker are this node's own now. */
    boolean holdsPorts() {
        return leads() || leaderBroker.holdsPorts();
    }

    /** Completes when the answers of the methods above may have become different. */
    CompletableFuture<Void> change() {
        return change.next();
    }

    /** What its clients wait for before it can serve them, in words. */
    String startState() {
        if (running().isEmpty()) {
            return "reading the Raft log and the data files";
        }
        return leads()
                ? "this node is the leader and is loading its queues"
                : "waiting for a leader: a majority of the nodes must be running";
    }

    /** In words, that this node leads and does not serve yet. */
    Optional<String> opening() {
        return Optional.of(ReplicaStatus.OPENING)
                .filter(opening -> leads() && serving().isEmpty());
    }

    /** What is damaged here, in words. */
    Optional<String> damage() {
        return repair.trouble();
    }

    /** Has damaged files made good. */
    void lookAfterFiles() {
        repair.lookAfter();
    }

    /** How replication goes, for the metrics. */
    Optional<ReplicationFigures> figures() {
        return member().map(RaftMember::figures);
    }

    List<Lag> lags() {
        return running().map(RaftMember::lags).orElse(List.of());
    }

    /** Hands the leadership over if this node has it, and takes no part any more. */
    @Override
    public void close() {
        running().ifPresent(here -> {
            retire(here);
            try {
                here.close();
            } catch (IOException e) {
                LOG.error("Failed to close the Raft member of shard {} cleanly", id.name(), e);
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
