/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.membership;

import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NodeAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Who this node is in its cluster. */
public interface NodeIdentity {
    String label();

    /** Returns this node's member UUID once it has been determined. */
    Optional<UUID> uuid();

    Member self();

    /** Returns the configured endpoints of the other nodes, for use while the Raft membership is unavailable. */
    Map<String, NodeAddress> others();

    /**
     * Returns the members with which the cluster was formed, except those that have since been removed, or an empty list
     * if this node was admitted later.
     */
    List<Member> initialMembers();
}
