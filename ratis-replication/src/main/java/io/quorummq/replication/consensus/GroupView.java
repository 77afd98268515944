/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.identity.Member;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * What a voting member currently knows about its leader, without contacting another node.
 *
 * @param leads whether this member is the leader
 * @param otherLeader the leader, if it is known and is another member
 * @param leaderCommitIndex the latest commit index that the other leader has reported; empty until this member has
 *     applied an entry of the current term
 * @param electionTimeout the longest time for which this member currently waits before it starts an election
 */
public record GroupView(
        long term,
        boolean leads,
        Optional<Member> otherLeader,
        long appliedIndex,
        OptionalLong leaderCommitIndex,
        Duration electionTimeout) {
    static GroupView of(RaftServer.Division division) {
        var info = division.getInfo();
        var term = info.getCurrentTerm();
        var other = Optional.ofNullable(info.getLeaderId()).filter(id -> !id.equals(division.getId()));
        var applied = division.getStateMachine().getLastAppliedTermIndex();
        return new GroupView(
                term,
                info.isLeader(),
                other.map(id -> division.getRaftConf().getPeer(id)).map(RaftPeerConverter::member),
                info.getLastAppliedIndex(),
                other.isPresent() && applied != null && applied.getTerm() == term
                        ? commitIndexOf(other.get(), division)
                        : OptionalLong.empty(),
                Duration.ofMillis(division.properties().maxRpcTimeoutMs()));
    }

    /** Every request of a leader lists the commit indexes of all members, however far behind the recipient is. */
    private static OptionalLong commitIndexOf(RaftPeerId member, RaftServer.Division division) {
        return division.getCommitInfos().stream()
                .filter(info -> info.getServer().getId().equals(member.toByteString()))
                .mapToLong(CommitInfoProto::getCommitIndex)
                .findFirst();
    }

    /** Returns whether this member is the leader or knows the leader. */
    public boolean hasLeader() {
        return leads || otherLeader.isPresent();
    }
}
