/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NodeAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/** Converts between cluster members and the peers of a Ratis configuration. */
final class RaftPeerConverter {
    private RaftPeerConverter() {}

    static RaftPeerId peerId(UUID member) {
        return RaftPeerId.valueOf(member.toString());
    }

    static UUID uuid(RaftPeerId peer) {
        return UUID.fromString(peer.toString());
    }

    /**
     * Converts a member to a Ratis peer. The label is stored in the admin address field, which Ratis servers keep and
     * replicate but never use. Labels are thus part of the configuration in the log and cannot diverge from it.
     */
    static RaftPeer peer(Member member) {
        return RaftPeer.newBuilder()
                .setId(peerId(member.id()))
                .setAddress(member.address())
                .setAdminAddress(member.label())
                .build();
    }

    static Member member(RaftPeer peer) {
        var address = NodeAddress.of(peer.getAddress());
        return new Member(uuid(peer.getId()), peer.getAdminAddress(), address.host(), address.port());
    }

    static List<RaftPeer> peers(Collection<Member> members) {
        return members.stream().map(RaftPeerConverter::peer).toList();
    }

    /** Converts Ratis peers to members, sorted by label. */
    static List<Member> members(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(RaftPeerConverter::member)
                .sorted(Comparator.comparing(Member::label))
                .toList();
    }
}
