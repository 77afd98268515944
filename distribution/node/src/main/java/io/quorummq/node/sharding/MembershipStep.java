/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.sharding;

import io.quorummq.replication.identity.Member;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Computes how a data shard gets closer to having the same members as shard 0. Members are compared by UUID. */
final class MembershipStep {
    private MembershipStep() {}

    /**
     * Returns the members after the next change, or empty if none is needed. Members are added before any are removed,
     * so that the number of copies does not drop, but a newcomer replaces the member whose label or endpoint it has.
     */
    static Optional<List<Member>> next(List<Member> now, List<Member> wanted) {
        var leaving = missingFrom(wanted, now);
        var coming = missingFrom(now, wanted);
        for (var newcomer : coming) {
            var replaced =
                    leaving.stream().filter(member -> collide(member, newcomer)).toList();
            if (replaced.size() == 1) {
                return Optional.of(with(missingFrom(replaced, now), newcomer));
            }
        }
        return coming.stream()
                .filter(newcomer -> leaving.stream().noneMatch(member -> collide(member, newcomer)))
                .findFirst()
                .map(newcomer -> with(now, newcomer))
                .or(() -> leaving.stream().findFirst().map(member -> missingFrom(List.of(member), now)));
    }

    /** Returns the members that are not in the group. */
    static List<Member> missingFrom(List<Member> group, List<Member> members) {
        return members.stream()
                .filter(member -> group.stream().noneMatch(other -> other.id().equals(member.id())))
                .toList();
    }

    private static boolean collide(Member one, Member other) {
        return one.label().equals(other.label()) || one.address().equals(other.address());
    }

    private static List<Member> with(List<Member> members, Member added) {
        return Stream.concat(members.stream(), Stream.of(added)).toList();
    }
}
