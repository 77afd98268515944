/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.replication.snapshot.RetainedLog;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests whom a leader with a full disk chooses as its successor. */
final class MemberDisksTest {
    private final List<Member> members =
            IntStream.range(0, 5).mapToObj(MemberDisksTest::member).toList();

    @Test
    void successorIsTheMostCurrentFollowerWithRoom() {
        var full = members.get(2);
        var disks = new MemberDisks(
                members.get(0).id(),
                member -> CompletableFuture.completedFuture(new RetainedLog(0, member.equals(full) ? 0 : 1)),
                () -> 0);
        disks.poll(members);
        var lags = List.of(lag(1, 90_000), lag(2, 0), lag(3, 2), lag(4, 500));

        assertThat(disks.successor(lags, 0)).contains(members.get(3).id());
        assertThat(disks.successor(lags, 1)).isEmpty();
    }

    private ReplicaLag lag(int member, long entries) {
        return new ReplicaLag(members.get(member).id(), "n" + member, entries, entries, 0);
    }

    private static Member member(int number) {
        return new Member(new UUID(7, number), "n" + number, "127.0.0.1", 7400 + number);
    }
}
