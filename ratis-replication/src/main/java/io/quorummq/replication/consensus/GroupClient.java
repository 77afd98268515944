/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.Threads;
import io.quorummq.replication.leadership.LeadershipControl;
import io.quorummq.replication.leadership.LogSink;
import io.quorummq.replication.ratis.FollowerLag;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits this node's own requests to its Raft group in process, without using the network: log entries, checkpoints,
 * membership changes and leadership transfers.
 */
final class GroupClient implements LogSink, LeadershipControl, ThirdCopy.Group {
    private static final Logger LOG = LoggerFactory.getLogger(GroupClient.class);
    private static final long CHECKPOINT_REQUEST_MILLIS_MAX = 60_000;
    private static final long STEP_DOWN_MILLIS_MAX = 3_000;
    /** 2^64 divided by the golden ratio, a multiplier that spreads consecutive terms evenly. */
    private static final long TERM_MIX = 0x9E3779B97F4A7C15L;

    private final ClientId id;
    private final RaftPeerId self;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final RaftGroupId group;
    private final Membership membership;
    private final ReplicationMetrics metrics;
    private final FollowerLag lag;
    private final ThirdCopy thirdCopy;
    private final LongSupplier nanoTicker;
    private final AtomicLong calls = new AtomicLong();

    GroupClient(
            ClientId id, ShardResources resources, RaftServer server, RaftServer.Division division, FollowerLag lag) {
        this.lag = lag;
        this.id = id;
        this.server = server;
        this.division = division;
        metrics = resources.figures();
        nanoTicker = resources.node().nanoTicker();
        var member = resources.node().self().id();
        self = RaftPeerConverter.peerId(member);
        group = division.getGroup().getGroupId();
        membership = new Membership(resources.shard().name(), member, server, division, id, calls::incrementAndGet);
        thirdCopy = new ThirdCopy(
                resources.shard().name(), resources.node().settings().thirdCopyWait(), this, nanoTicker);
    }

    ThirdCopy thirdCopy() {
        return thirdCopy;
    }

    Membership membership() {
        return membership;
    }

    @Override
    public CompletableFuture<Outcome> submit(ByteBuffer entry) {
        var begun = nanoTicker.getAsLong();

        return write(entry).thenCompose(this::afterThirdCopy).thenApply(reply -> {
            var outcome = reply.getMessage().getContent().equals(FileStateMachine.APPLIED.getContent())
                    ? Outcome.APPLIED
                    : Outcome.DROPPED;
            metrics.committed(nanoTicker.getAsLong() - begun);
            return outcome;
        });
    }

    private CompletableFuture<RaftClientReply> afterThirdCopy(RaftClientReply reply) {
        return thirdCopy.isAwaited()
                ? thirdCopy.await(reply.getLogIndex()).thenApply(stored -> reply)
                : CompletableFuture.completedFuture(reply);
    }

    /**
     * Submits an entry. The future completes with the state machine's reply once the entry has been applied on this
     * node.
     */
    CompletableFuture<Message> send(ByteBuffer entry) {
        return offRatisThread(write(entry)).thenApply(RaftClientReply::getMessage);
    }

    /** Ratis replies on the threads that commit and apply entries. A following step that waits for a write would stop the group. */
    static CompletableFuture<RaftClientReply> offRatisThread(CompletableFuture<RaftClientReply> reply) {
        return reply.whenCompleteAsync((_, _) -> {}, task -> Threads.start("raft-reply", task));
    }

    private CompletableFuture<RaftClientReply> write(ByteBuffer entry) {
        return request(RaftClientRequest.writeRequestType(), Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)));
    }

    @Override
    public CompletableFuture<Void> onAllMembers(long index) {
        return request(RaftClientRequest.watchRequestType(index, ReplicationLevel.ALL), Message.EMPTY)
                .thenAccept(reply -> {});
    }

    @Override
    public int size() {
        return division.getRaftConf().getCurrentPeers().size();
    }

    @Override
    public boolean isLeader() {
        return division.getInfo().isLeader();
    }

    @Override
    public long committedIndex() {
        return division.getRaftLog().getLastCommittedIndex();
    }

    private CompletableFuture<RaftClientReply> request(RaftClientRequest.Type type, Message message) {
        var request = RaftClientRequest.newBuilder()
                .setClientId(id)
                .setServerId(self)
                .setGroupId(group)
                .setCallId(calls.incrementAndGet())
                .setMessage(message)
                .setType(type)
                .build();
        try {
            return ((RaftClientAsynchronousProtocol) division)
                    .submitClientRequestAsync(request)
                    .thenApply(GroupClient::successful);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static RaftClientReply successful(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new CompletionException(reply.getException());
        }
        return reply;
    }

    CompletableFuture<RaftClientReply> takeSnapshot() {
        return server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                id, self, group, calls.incrementAndGet(), CHECKPOINT_REQUEST_MILLIS_MAX, 1));
    }

    @Override
    public boolean isLeaderInTerm(long term) {
        var info = division.getInfo();
        return info.isLeader() && info.getCurrentTerm() == term;
    }

    @Override
    public CompletableFuture<Void> stepDown(long term) {
        return isLeaderInTerm(term)
                ? moveLeadership(null, STEP_DOWN_MILLIS_MAX)
                : CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> transfer(UUID member, Duration limit) {
        var moved = moveLeadership(RaftPeerConverter.peerId(member), limit.toMillis());
        lag.suspendUntil(moved);
        return moved;
    }

    @Override
    public Optional<UUID> successor() {
        var info = division.getInfo();
        var silenceMillisMax = division.properties().maxRpcTimeoutMs();
        var answering = info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .filter(follower -> follower.getLastRpcElapsedTimeMs() < silenceMillisMax)
                .map(follower -> RaftPeerId.valueOf(follower.getId().getId()))
                .filter(membership::includes)
                .map(RaftPeerConverter::uuid)
                .sorted()
                .toList();
        if (answering.isEmpty()) {
            return Optional.empty();
        }
        // Vary the choice with the term, so that two nodes that cannot serve do not pass leadership back and forth
        // forever.
        var mixed = (info.getCurrentTerm() * TERM_MIX) >>> 33;
        return Optional.of(answering.get((int) (mixed % answering.size())));
    }

    /** Stops this node from starting elections until its Raft server closes. The node still votes. */
    void pauseElections() {
        var request = LeaderElectionManagementRequest.newPause(id, self, group, calls.incrementAndGet());
        try {
            successful(server.leaderElectionManagement(request));
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "Failed to pause leader elections; this node may be elected again while it stops: {}",
                    e.toString());
        }
    }

    private CompletableFuture<Void> moveLeadership(@Nullable RaftPeerId successor, long millisMax) {
        var request = new TransferLeadershipRequest(id, self, group, calls.incrementAndGet(), successor, millisMax);
        try {
            return server.transferLeadershipAsync(request).thenAccept(GroupClient::successful);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
