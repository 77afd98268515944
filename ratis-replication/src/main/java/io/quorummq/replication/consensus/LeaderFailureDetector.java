/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import io.quorummq.replication.store.LogPosition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the leader's process has died or that the network to it has failed, so that followers do not have to wait
 * for Raft's election timeout.
 *
 * <p>Each follower keeps a call to the leader open. A follower has lost the leader if that call breaks and the next one
 * cannot connect, or if the leader is silent and its kernel answers no connection either. It then asks the other members
 * whether they have lost the leader too. If a majority has, only the member with the longest log starts an election.
 *
 * <p>A leader that is slow or paused, or cut off from a single follower, is left to Raft's timeouts. This mechanism does
 * not affect safety, because a candidate still needs a majority of the votes.
 */
final class LeaderFailureDetector implements PeerService {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderFailureDetector.class);
    private static final byte[] STAY = {};
    private static final Duration STAY_MAX = Duration.ofMinutes(10);
    private static final Duration ANSWER_MAX = Duration.ofMillis(500);

    private final String shard;
    private final UUID self;
    private final PeerClient peers;

    private @Nullable FollowerView follower;
    private @Nullable Member leader;
    private @Nullable CompletableFuture<byte[]> call;
    private boolean calledAgain;
    private CompletableFuture<Void> lost = new CompletableFuture<>();
    private boolean asking;
    private @Nullable CompletableFuture<Boolean> probe;
    private boolean isCutOff;

    /** This node's view of its Raft group as a follower. */
    interface FollowerView {
        /**
         * Returns the leader that this node follows or has followed in this term, or empty if there is none or this node is not a voting member.
         */
        Optional<Member> leader();

        /** Returns whether the leader has been silent for the configured election timeout, however far that has been raised. */
        boolean isLeaderSilent();

        /** Finds out in the background whether the packets between this node and the member are dropped. */
        CompletableFuture<Boolean> isCutOffFrom(Member member);

        List<Member> members();

        /** Returns the position of the last entry in this node's log. */
        LogPosition lastEntry();

        /**
         * Starts an election to replace the given leader, without waiting for its heartbeats to time out. Does nothing
         * if another node has become the leader in the meantime.
         *
         * @return false if this node cannot ask for one, as when it is already a candidate
         */
        boolean startElectionToReplace(Member lostLeader);
    }

    /** A member that has lost the leader, with the position of its last log entry. */
    private record LeaderlessMember(UUID id, LogPosition last) {
        static final Comparator<LeaderlessMember> BY_LOG = Comparator.<LeaderlessMember>comparingLong(
                        one -> one.last().term())
                .thenComparingLong(one -> one.last().index())
                .thenComparing(LeaderlessMember::id);
    }

    LeaderFailureDetector(String shard, UUID self, PeerClient peers) {
        this.shard = shard;
        this.self = self;
        this.peers = peers;
    }

    /** Sets the follower view of the currently open Raft group. Null stops the monitoring. */
    synchronized void setFollower(@Nullable FollowerView now) {
        follower = now;
        poll();
    }

    /** Updates the monitored leader and opens a call to it if needed. Must be called periodically. Never blocks. */
    synchronized void poll() {
        var now = follower == null ? null : follower.leader().orElse(null);
        if (!Objects.equals(now, leader)) {
            var last = call;
            call = null;
            leader = now;
            lost = new CompletableFuture<>();
            probe = null;
            isCutOff = false;
            if (last != null) {
                last.cancel(true);
            }
        }
        calledAgain = false;
        if (now != null && call == null) {
            callLeader(now);
        }
        if (now != null && follower != null) {
            checkNetwork(follower, now);
        }
    }

    /** A leader that receives nothing still gets a few heartbeats through, so these do not end the probes. */
    private void checkNetwork(FollowerView view, Member now) {
        if (probe != null && probe.isDone()) {
            var wasCutOff = isCutOff;
            isCutOff = probe.join();
            probe = null;
            if (wasCutOff && !isCutOff) {
                lost = new CompletableFuture<>();
            }
        }
        if (probe == null && (isCutOff || view.isLeaderSilent())) {
            probe = view.isCutOffFrom(now);
        }
        if (isCutOff && markLost()) {
            electIfMajorityAgrees(view, now);
        }
    }

    /** Returns whether the caller must ask the other members, because that is not already being done. */
    private synchronized boolean markLost() {
        lost.complete(null);
        var wasAsking = asking;
        asking = true;
        return !wasAsking;
    }

    private void callLeader(Member now) {
        if (lost.isDone()) {
            lost = new CompletableFuture<>();
        }
        var made = peers.call(NodeAddress.of(now.address()), name(), STAY, STAY_MAX);
        call = made;
        BackgroundTasks.whenDone(made, (answer, failure) -> onCallEnded(made, now, failure));
    }

    @SuppressWarnings("ReferenceEquality")
    private void onCallEnded(CompletableFuture<byte[]> ended, Member from, @Nullable Throwable failure) {
        FollowerView leaderless;
        synchronized (this) {
            leaderless = follower;
            if (ended != call || leaderless == null || failure instanceof PeerRejectedException) {
                return; // The leader has changed, or it has rejected the call.
            }
            call = null;
            if (!(failure instanceof NotSentException)) {
                if (!calledAgain) {
                    calledAgain = true;
                    callLeader(from);
                }
                return;
            }
            if (!markLost()) {
                return;
            }
        }
        electIfMajorityAgrees(leaderless, from);
    }

    private void electIfMajorityAgrees(FollowerView leaderless, Member from) {
        var own = new LeaderlessMember(self, leaderless.lastEntry());
        var members = leaderless.members();
        var election = findOtherLeaderlessMembers(from, members).thenAccept(others -> {
            if (others.size() + 1 > members.size() / 2
                    && others.stream().allMatch(other -> LeaderlessMember.BY_LOG.compare(own, other) > 0)) {
                if (leaderless.startElectionToReplace(from)) {
                    LOG.info("Shard {}: leader {} is down; starting an election", shard, from.label());
                }
            }
        });
        BackgroundTasks.whenDone(election, (done, failed) -> {
            if (failed != null) {
                LOG.warn(
                        "Shard {}: failed to start an early leader election; if the leader is down, Raft will start one after the election timeout",
                        shard,
                        failed);
            }
            synchronized (this) {
                asking = false;
            }
        });
    }

    /** Returns the other members that confirm within the timeout that they have lost the given leader. */
    private CompletableFuture<List<LeaderlessMember>> findOtherLeaderlessMembers(
            Member lostLeader, List<Member> members) {
        var question = lostLeader.id().toString().getBytes(StandardCharsets.UTF_8);
        var asked = members.stream()
                .filter(member -> !member.id().equals(self) && !member.id().equals(lostLeader.id()))
                .map(member -> peers.call(NodeAddress.of(member.address()), name(), question, ANSWER_MAX)
                        .thenApply(answer -> Optional.of(
                                new LeaderlessMember(member.id(), LogPosition.decode(ByteBuffer.wrap(answer)))))
                        .exceptionally(failure -> Optional.empty()))
                .toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenApply(all ->
                        asked.stream().flatMap(answer -> answer.join().stream()).toList());
    }

    @Override
    public String name() {
        return "leader-" + shard;
    }

    /**
     * Handles a peer's call. An empty request is never answered, so it stays open for as long as the caller and this
     * process are alive. A request with a leader's UUID is answered once this node has lost that leader too.
     */
    @Override
    public synchronized CompletableFuture<byte[]> call(byte[] request) {
        if (request.length == STAY.length) {
            return new CompletableFuture<>();
        }
        var asked = follower;
        if (asked == null
                || leader == null
                || !leader.id().toString().equals(new String(request, StandardCharsets.UTF_8))) {
            return CompletableFuture.failedFuture(
                    new PeerRejectedException("this node does not follow the leader that the caller reports as down"));
        }
        return lost.thenApply(done -> asked.lastEntry().encode());
    }
}
