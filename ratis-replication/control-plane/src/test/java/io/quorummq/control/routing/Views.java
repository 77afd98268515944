/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import io.quorummq.replication.consensus.GroupView;
import io.quorummq.replication.identity.Member;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/** The views of its Raft group that a node can have. */
final class Views {
    static final Member N2 = new Member(new UUID(0, 2), "n2", "10.0.0.2", 7400);
    static final Member N3 = new Member(new UUID(0, 3), "n3", "10.0.0.3", 7400);

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private Views() {}

    static GroupView following(Member leader, long term, long applied, long committed) {
        return new GroupView(term, false, Optional.of(leader), applied, OptionalLong.of(committed), ELECTION_TIMEOUT);
    }

    static GroupView leading(long term) {
        return new GroupView(term, true, Optional.empty(), 0, OptionalLong.empty(), ELECTION_TIMEOUT);
    }

    static GroupView leaderless(long term) {
        return leaderless(term, ELECTION_TIMEOUT);
    }

    static GroupView leaderless(long term, Duration electionTimeout) {
        return new GroupView(term, false, Optional.empty(), 0, OptionalLong.empty(), electionTimeout);
    }
}
