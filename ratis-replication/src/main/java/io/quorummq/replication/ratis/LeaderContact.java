/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.RaftServer;

/**
 * Describes how long a Raft follower has not heard from its leader, or a leader from a majority of its followers.
 * {@link ElectionTimeouts} samples it to lengthen the election timeout when nodes are slow.
 *
 * @param with the member's role in this term and its leader; silences are comparable only if this value is the same
 * @param silence for a follower, the time since it heard from its leader; for a leader, the time since a majority
 *     responded; zero if there is no leader
 */
public record LeaderContact(long term, String with, Duration silence) {
    public static LeaderContact of(RaftServer.Division division) {
        var info = division.getInfo();
        var role = info.getRoleInfoProto();
        // Ratis reports a silence for a new leader that began before it took that role, so cap the value at the time in
        // the role.
        var silence = Math.min(role.getRoleElapsedTimeMs(), silenceMillis(role.getRole(), division));
        return new LeaderContact(
                info.getCurrentTerm(),
                role.getRole() + " " + info.getLeaderId(),
                Duration.ofMillis(Math.max(0, silence)));
    }

    private static long silenceMillis(RaftPeerRole is, RaftServer.Division division) {
        var role = division.getInfo().getRoleInfoProto();
        if (is == RaftPeerRole.FOLLOWER && division.getInfo().getLeaderId() != null) {
            return role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs();
        }
        var others = role.getLeaderInfo().getFollowerInfoList().stream()
                .mapToLong(ServerRpcProto::getLastRpcElapsedTimeMs)
                .sorted()
                .toArray();
        // Together with the leader itself, this many followers form a majority.
        var needed = (others.length + 1) / 2;
        return needed == 0 ? 0 : others[needed - 1];
    }
}
