/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.replica;

import io.quorummq.control.shard.Shard;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.identity.Member;
import java.io.IOException;
import java.util.List;
import java.util.UUID;

/** This node's replica of one shard, as the node assembles it. It may not exist yet, or no longer. */
public interface ManagedReplica {
    Shard shard();

    /** Gives this node a replica, without opening it. */
    void create();

    /**
     * Joins the Raft group. After a failure, the method can be called again.
     *
     * @param id the UUID under which the replica votes
     * @param founders the nodes that form the group, with their peer endpoints; empty if this node joins it later
     */
    void open(UUID id, List<Member> founders, RaftMember.StartupMode mode) throws IOException;
}
