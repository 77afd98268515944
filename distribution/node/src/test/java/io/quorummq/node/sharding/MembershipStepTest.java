/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.identity.Member;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MembershipStepTest {
    private static final Member N1 = member(1, "n1", 1);
    private static final Member N2 = member(2, "n2", 2);
    private static final Member N3 = member(3, "n3", 3);

    @Test
    void addsBeforeItRemoves() {
        var n4 = member(4, "n4", 4);

        assertThat(steps(List.of(N1, N2, N3), List.of(N1, N2, n4)))
                .containsExactly(List.of(N1, N2, N3, n4), List.of(N1, N2, n4));
    }

    @Test
    void replacesTheMemberWithTheSameLabelOrEndpointInOneStep() {
        for (var newcomer : List.of(member(4, "n3", 4), member(4, "n4", 3))) {
            assertThat(steps(List.of(N1, N2, N3), List.of(N1, N2, newcomer)))
                    .containsExactly(List.of(N1, N2, newcomer));
        }
    }

    @Test
    void makesRoomForANewcomerThatCollidesWithTwoMembers() {
        var newcomer = member(4, "n2", 3);

        assertThat(steps(List.of(N1, N2, N3), List.of(N1, newcomer)))
                .containsExactly(List.of(N1, N3), List.of(N1, newcomer));
    }

    @Test
    void ignoresAChangedPortOfTheSameMember() {
        assertThat(steps(List.of(N1), List.of(member(1, "n1", 9)))).isEmpty();
    }

    private static List<List<Member>> steps(List<Member> from, List<Member> wanted) {
        return Stream.iterate(
                        MembershipStep.next(from, wanted),
                        Optional::isPresent,
                        now -> MembershipStep.next(now.orElseThrow(), wanted))
                .limit(10)
                .map(Optional::orElseThrow)
                .toList();
    }

    private static Member member(int id, String label, int port) {
        return new Member(new UUID(0, id), label, "host", port);
    }
}
