/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.identity.Member;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IsolationCheckTest {
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    @ParameterizedTest
    @CsvSource({"3, 0, false", "3, 1, false", "3, 2, true", "4, 1, false", "4, 2, true", "5, 2, false", "5, 3, true"})
    void leaderIsIsolatedIfTheReachableMembersAreNoMajority(int size, int cutOff, boolean isIsolated) {
        var members = members(size);
        var check = check(members, cutOff);

        assertThat(check.isIsolated(TIMEOUT, members)).as("before the probes").isFalse();
        assertThat(check.isIsolated(TIMEOUT, members)).isEqualTo(isIsolated);
    }

    @Test
    void responseOfAMajorityDiscardsTheProbes() {
        var members = members(3);
        var check = check(members, 2);
        check.isIsolated(TIMEOUT, members);

        assertThat(check.isIsolated(Duration.ofMillis(100), members)).isFalse();
        assertThat(check.isIsolated(TIMEOUT, members)).isFalse();
    }

    private static IsolationCheck check(List<Member> members, int cutOff) {
        return new IsolationCheck(
                members.get(0).id(),
                TIMEOUT,
                member -> CompletableFuture.completedFuture(members.indexOf(member) <= cutOff));
    }

    private static List<Member> members(int size) {
        return IntStream.rangeClosed(1, size)
                .mapToObj(n -> new Member(new UUID(7, n), "n" + n, "10.0.0." + n, 7660))
                .toList();
    }
}
