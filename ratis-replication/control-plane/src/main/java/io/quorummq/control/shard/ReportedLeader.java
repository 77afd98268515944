/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.replication.consensus.GroupView;
import io.quorummq.replication.identity.Member;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The leader of a shard according to the replicas on other nodes.
 *
 * @param leader empty if they know none
 */
public record ReportedLeader(long term, Optional<Member> leader) {
    public static final ReportedLeader UNKNOWN = new ReportedLeader(0, Optional.empty());

    /** Returns the view of a follower that has nothing to catch up with. */
    GroupView asView(Duration electionTimeout) {
        return new GroupView(term, false, leader, 0, OptionalLong.of(0), electionTimeout);
    }
}
