/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.Unattended;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerRefusal;
import io.quorummq.replication.peer.PeerService;
import io.quorummq.replication.peer.Peers;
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
 * Notices at once that the leader's process has ended, where Raft's followers wait out an election timeout.
 *
 * <p>Each follower keeps a call to the leader open. When that breaks and the next one finds nobody, it asks the other members whether
 * they have lost the leader, too. If a majority has, the one with the longest log stands for election, and only that one. A leader that
 * is silent, or cut off from one follower, is left to Raft's timeouts. Nothing here bears on safety: whoever stands needs the votes.
 */
final class LeaderWatch implements PeerService {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);
    private static final byte[] STAY = {};
    private static final Duration STAY_MAX = Duration.ofMinutes(10);
    private static final Duration ANSWER_MAX = Duration.ofMillis(500);

    private final String shard;
    private final UUID self;
    private final Peers peers;

    private @Nullable Follower follower;
    private @Nullable Member leader;
    private @Nullable CompletableFuture<byte[]> call;
    private boolean calledAgain;
    private CompletableFuture<Void> lost = new CompletableFuture<>();
    private boolean asking;

    /** What this node is to its group. */
    interface Follower {
        /** Whom it follows; nobody while it leads, stands for election, or has no vote. */
        Optional<Member> leader();

        List<Member> members();

        /** Where its log ends. */
        LogPosition lastEntry();

        /** Stands for election in the place of this leader, without waiting for its heartbeats any longer; does nothing if another one leads by now. */
        void standInsteadOf(Member lostLeader);
    }

    /** Where a member's log ends that has lost the leader. */
    private record Bereaved(UUID id, LogPosition last) {
        static final Comparator<Bereaved> BY_LOG = Comparator.<Bereaved>comparingLong(
                        one -> one.last().term())
                .thenComparingLong(one -> one.last().index())
                .thenComparing(Bereaved::id);
    }

    LeaderWatch(String shard, UUID self, Peers peers) {
        this.shard = shard;
        this.self = self;
        this.peers = peers;
    }

    /** From now on for this opening of the node; null: for none. */
    synchronized void watchFor(@Nullable Follower now) {
        follower = now;
        look();
    }

    /** To be called now and then. Never blocks. */
    synchronized void look() {
        var now = follower == null ? null : follower.leader().orElse(null);
        if (!Objects.equals(now, leader)) {
            var last = call;
            call = null;
            leader = now;
            lost = new CompletableFuture<>();
            if (last != null) {
                last.cancel(true);
            }
        }
        calledAgain = false;
        if (now != null && call == null) {
            callLeader(now);
        }
    }

    private void callLeader(Member now) {
        if (lost.isDone()) {
            lost = new CompletableFuture<>();
        }
        var made = peers.call(NodeAddress.of(now.address()), name(), STAY, STAY_MAX);
        call = made;
        Unattended.whenDone(made, (answer, failure) -> ended(made, now, failure));
    }

    private void ended(CompletableFuture<byte[]> ended, Member from, @Nullable Throwable failure) {
        Follower bereaved;
        synchronized (this) {
            bereaved = follower;
            if (ended != call || bereaved == null || failure instanceof PeerRefusal) {
                return; // another leader, or one that does not know this service
            }
            call = null;
            if (!(failure instanceof NotSentException)) {
                if (!calledAgain) {
                    calledAgain = true;
                    callLeader(from);
                }
                return;
            }
            lost.complete(null);
            if (asking) {
                return;
            }
            asking = true;
        }
        var own = new Bereaved(self, bereaved.lastEntry());
        var members = bereaved.members();
        var election = bereavedBeside(from, members).thenAccept(others -> {
            if (others.size() + 1 > members.size() / 2
                    && others.stream().allMatch(other -> Bereaved.BY_LOG.compare(own, other) > 0)) {
                LOG.info("Shard {}: leader {} is down; starting an election", shard, from.label());
                bereaved.standInsteadOf(from);
            }
        });
        Unattended.whenDone(election, (done, failed) -> {
            if (failed != null) {
                LOG.warn("Shard {}: failed to start an early leader election", shard, failed);
            }
            synchronized (this) {
                asking = false;
            }
        });
    }

    /** The other members that say in time that they have lost this leader. */
    private CompletableFuture<List<Bereaved>> bereavedBeside(Member lostLeader, List<Member> members) {
        var question = lostLeader.id().toString().getBytes(StandardCharsets.UTF_8);
        var asked = members.stream()
                .filter(member -> !member.id().equals(self) && !member.id().equals(lostLeader.id()))
                .map(member -> peers.call(NodeAddress.of(member.address()), name(), question, ANSWER_MAX)
                        .thenApply(answer ->
                                Optional.of(new Bereaved(member.id(), LogPosition.decode(ByteBuffer.wrap(answer)))))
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

    /** Without a question: no answer, for as long as caller and process live. With a leader's uuid: once that is lost here, too. */
    @Override
    public synchronized CompletableFuture<byte[]> call(byte[] request) {
        if (request.length == STAY.length) {
            return new CompletableFuture<>();
        }
        var asked = follower;
        if (asked == null
                || leader == null
                || !leader.id().toString().equals(new String(request, StandardCharsets.UTF_8))) {
            return CompletableFuture.failedFuture(new PeerRefusal("this node does not follow that leader"));
        }
        return lost.thenApply(done -> asked.lastEntry().encode());
    }
}
