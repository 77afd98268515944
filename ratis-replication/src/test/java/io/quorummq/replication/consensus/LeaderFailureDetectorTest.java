/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.store.LogPosition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests which member starts an election, and when, depending on which members have lost the leader. The test controls
 * when each peer call ends.
 */
final class LeaderFailureDetectorTest {
    private final Map<NodeAddress, Node> nodes = new LinkedHashMap<>();

    @Test
    void memberWithLongestLogStartsElectionWhenLeaderDies() {
        var group = group(3);
        group.get(1).last = new LogPosition(4, 17);
        group.get(2).last = new LogPosition(4, 18);

        group.get(0).dies();

        assertThat(candidates()).containsExactly(group.get(2));
    }

    @Test
    void onlyOneMemberStartsElectionWhenLogsAreEqual() {
        var group = group(5);

        group.get(0).dies();

        assertThat(candidates()).hasSize(1);
    }

    @Test
    void noElectionWhenOnlyOneOfThreeLosesLeader() {
        var group = group(3);

        group.get(1).isCutOffFrom(group.get(0));

        assertThat(candidates()).isEmpty();
    }

    @Test
    void reconnectsWhenConnectionToLiveLeaderBreaks() {
        var group = group(3);

        group.get(0).breakCalls();

        assertThat(candidates()).isEmpty();
        poll();
        group.get(0).dies();
        assertThat(candidates()).hasSize(1);
    }

    @Test
    void minorityDoesNotStartElection() {
        var group = group(5);
        group.get(3).dies();
        group.get(4).dies();
        group.get(2).dies();

        group.get(0).dies();

        assertThat(candidates()).isEmpty();
    }

    @Test
    void doesNotMonitorLeaderOfOlderVersion() {
        var group = group(3, false);

        poll();
        group.get(0).dies();
        assertThat(group.get(0).calls).isEqualTo(2);
        assertThat(candidates()).isEmpty();
    }

    @Test
    void rejectsQueryAboutDifferentLeader() {
        var group = group(3);

        assertThat(group.get(1).watch.call(new byte[16]))
                .failsWithin(Duration.ofSeconds(1))
                .withThrowableThat()
                .withCauseInstanceOf(PeerRejectedException.class);
    }

    @Test
    void leaderWhosePacketsAreDroppedIsReplacedEvenIfAHeartbeatGetsThrough() {
        var followers = group(3).subList(1, 3);
        for (var node : followers) {
            node.hearsLeader = false;
            node.isDropped = true;
        }
        poll();
        followers.forEach(node -> node.hearsLeader = true);

        poll();

        assertThat(candidates()).hasSize(1);
    }

    @Test
    void silentLeaderWhoseKernelAnswersIsLeftToRaft() {
        group(3).forEach(node -> node.hearsLeader = false);

        poll();
        poll();

        assertThat(candidates()).isEmpty();
    }

    @Test
    void followersThatAreCutOffAtDifferentTimesStartNoElection() {
        var group = group(3);
        for (var node : List.of(group.get(1), group.get(2), group.get(1))) {
            node.hearsLeader = false;
            node.isDropped = true;
            poll();
            poll();
            node.hearsLeader = true;
            node.isDropped = false;
            poll();
            poll();
            group.subList(1, 3).forEach(Node::breakCalls); // The questions time out.
        }

        assertThat(candidates()).isEmpty();
    }

    private void poll() {
        nodes.values().forEach(node -> node.watch.poll());
    }

    private List<Node> candidates() {
        return nodes.values().stream().filter(node -> node.stands).toList();
    }

    /** Creates a group whose first node is the leader. */
    private List<Node> group(int size) {
        return group(size, true);
    }

    private List<Node> group(int size, boolean leaderKnowsTheService) {
        for (int n = 1; n <= size; n++) {
            var member = new Member(new UUID(7, n), "n" + n, "10.0.0." + n, 7660);
            nodes.put(NodeAddress.of(member.address()), new Node(member));
        }
        var all = List.copyOf(nodes.values());
        all.get(0).knowsTheService = leaderKnowsTheService;
        for (var node : all) {
            node.leader = node == all.get(0) ? null : all.get(0).member;
            node.watch.setFollower(node);
        }
        return all;
    }

    private final class Node implements LeaderFailureDetector.FollowerView, PeerClient {
        final Member member;
        final LeaderFailureDetector watch;
        final Map<CompletableFuture<byte[]>, Node> open = new HashMap<>();
        final List<Node> unreachable = new ArrayList<>();
        LogPosition last = new LogPosition(4, 17);

        @Nullable
        Member leader;

        boolean alive = true;
        boolean knowsTheService = true;
        boolean stands;
        boolean hearsLeader = true;
        boolean isDropped;
        int calls;

        Node(Member member) {
            this.member = member;
            watch = new LeaderFailureDetector("0", member.id(), this);
        }

        void dies() {
            alive = false;
            breakCalls();
        }

        void isCutOffFrom(Node other) {
            unreachable.add(other);
            other.breakCalls();
        }

        void breakCalls() {
            var broken = List.copyOf(open.keySet());
            open.clear();
            broken.forEach(call -> call.completeExceptionally(new IOException("connection reset")));
        }

        @Override
        public CompletableFuture<byte[]> call(NodeAddress address, String service, byte[] request, Duration limit) {
            var called = requireNonNull(nodes.get(address));
            if (!alive || !called.alive || unreachable.contains(called)) {
                return CompletableFuture.failedFuture(new NotSentException("refused", new IOException()));
            }
            called.calls++;
            if (!called.knowsTheService) {
                return CompletableFuture.failedFuture(new PeerRejectedException("no such service"));
            }
            var answer = called.watch.call(request).copy();
            called.open.put(answer, this);
            return answer;
        }

        @Override
        public Optional<Member> leader() {
            return Optional.ofNullable(leader);
        }

        @Override
        public boolean isLeaderSilent() {
            return !hearsLeader;
        }

        @Override
        public CompletableFuture<Boolean> isCutOffFrom(Member other) {
            return CompletableFuture.completedFuture(isDropped);
        }

        @Override
        public List<Member> members() {
            return nodes.values().stream().map(node -> node.member).toList();
        }

        @Override
        public LogPosition lastEntry() {
            return last;
        }

        @Override
        public boolean startElectionToReplace(Member lostLeader) {
            assertThat(lostLeader).isEqualTo(leader);
            stands = true;
            return true;
        }
    }
}
