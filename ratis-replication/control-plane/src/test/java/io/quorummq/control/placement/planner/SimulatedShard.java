/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The actual state of a data shard in a {@link SimulatedCluster}. Times are seconds. */
final class SimulatedShard {
    final int number;
    final long bytes;
    final List<Member> members = new ArrayList<>();
    final Map<String, Long> failedTargetsUntil = new HashMap<>();
    long leaderSince;
    boolean isSplitting;

    @Nullable
    Member leader;

    @Nullable
    Transfer move;

    SimulatedShard(int number, long bytes) {
        this.number = number;
        this.bytes = bytes;
    }

    @Nullable
    Member memberOn(SimulatedNode node) {
        for (var member : members) {
            if (member.node == node) {
                return member;
            }
        }
        return null;
    }

    int count(Predicate<Member> condition) {
        var count = 0;
        for (var member : members) {
            count += condition.test(member) ? 1 : 0;
        }
        return count;
    }

    int liveCopies() {
        return count(Member::isLive);
    }

    int copiesIn(String zone) {
        return count(member -> !member.isLost && member.node.zone.equals(zone));
    }

    boolean hasVisibleLeader() {
        return leader != null && leader.node.isReachable();
    }

    boolean canCommit() {
        return hasVisibleLeader() && liveCopies() * 2 > members.size();
    }

    static final class Member {
        final SimulatedNode node;
        boolean isLost;
        boolean isLagging;

        Member(SimulatedNode node) {
            this.node = node;
        }

        boolean isRunning() {
            return node.isUp && !isLost;
        }

        boolean isLive() {
            return isRunning() && !isLagging;
        }
    }

    /** A running move, which never finishes if {@code finishesAt} is {@link Long#MAX_VALUE}. */
    record Transfer(@Nullable Member from, @Nullable SimulatedNode to, long beganAt, long finishesAt) {}
}
