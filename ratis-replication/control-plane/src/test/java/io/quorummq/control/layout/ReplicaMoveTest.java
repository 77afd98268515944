/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.identity.Member;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ReplicaMoveTest {
    private static final Member N1 = replica(1);
    private static final Member N2 = replica(2);
    private static final UUID NEW = new UUID(1, 1);

    @Test
    void moveAppliesOnlyToTheMembersThatItWasPlannedFor() {
        var move = move(Optional.of(N2), 3);
        var after = move.applyTo(List.of(N1, N2)).orElseThrow();

        assertThat(after).containsExactly(N1, new Member(NEW, "n3", "host3", 17410));
        assertThat(move.applyTo(after)).isEmpty();
        assertThat(move.applyTo(List.of(N1))).isEmpty();
        assertThat(move.applyTo(List.of(N1, N2, replica(3)))).isEmpty();
    }

    @Test
    void nodeGetsASecondReplicaOnlyInPlaceOfItsFirst() {
        assertThat(move(Optional.empty(), 2).applyTo(List.of(N1, N2))).isEmpty();
        assertThat(move(Optional.of(N2), 2).applyTo(List.of(N1, N2)).orElseThrow())
                .extracting(Member::id)
                .containsExactly(N1.id(), NEW);
    }

    private static ReplicaMove move(Optional<Member> from, int to) {
        return new ReplicaMove(1, from, Optional.of(new Member(new UUID(2, to), "n" + to, "host" + to, 7400)), NEW, "");
    }

    private static Member replica(int node) {
        return new Member(new UUID(0, node), "n" + node, "host" + node, 17410);
    }
}
