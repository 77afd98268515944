/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the next move. Only the most urgent purpose that has a possible move is served. If its moves have to wait for
 * running copies, so does everything else, because less urgent copies could otherwise keep the nodes busy.
 */
final class MovePolicy {
    private static final Comparator<Candidate> ORDER = Comparator.comparingInt(Candidate::copiesAtRisk)
            .thenComparingInt(candidate -> -candidate.need().replicasOfSource())
            .thenComparingInt(Candidate::replicasOfBestTarget)
            .thenComparing(candidate -> candidate.need().movesLeader())
            .thenComparingLong(candidate -> candidate.need().shard().bytes())
            .thenComparingInt(candidate -> candidate.need().shard().number());

    private final ClusterView cluster;
    private final NeedFinder needs;
    private final TargetSelector selector;
    private final CopySlots slots;

    MovePolicy(ClusterView cluster) {
        this.cluster = cluster;
        this.needs = new NeedFinder(cluster);
        this.selector = new TargetSelector(cluster);
        this.slots = new CopySlots(cluster);
    }

    Optional<Step.Move> next() {
        for (var purpose : Purpose.values()) {
            if (!isSuspended(purpose)) {
                var candidates = candidates(purpose);
                if (!candidates.isEmpty()) {
                    return firstWithFreeSlots(candidates);
                }
            }
        }
        return Optional.empty();
    }

    /**
     * A backup may be reading any working replica, so only repairs begin while it runs. Balancing waits for all other
     * moves, so that it never acts on counts that a failed move would invalidate.
     */
    private boolean isSuspended(Purpose purpose) {
        if (cluster.isBackingUp() && !purpose.isRepair()) {
            return true;
        }
        if (purpose == Purpose.BALANCE) {
            return slots.hasActiveMove() || cluster.hasRecentlyUnreachableNode();
        }
        return purpose == Purpose.HEAL && cluster.hasWideOutage();
    }

    private List<Candidate> candidates(Purpose purpose) {
        var candidates = new ArrayList<Candidate>();
        for (var need : needs.find(purpose)) {
            if (!need.shard().mayBeginMove()
                    || (purpose.isVoluntary() && !need.shard().isFullyUpToDate())) {
                continue;
            }
            var targets = need.needsTarget() ? selector.targets(need) : List.<NodeView>of();
            if (!need.needsTarget() || !targets.isEmpty()) {
                candidates.add(new Candidate(need, targets));
            }
        }
        candidates.sort(ORDER);
        return candidates;
    }

    private Optional<Step.Move> firstWithFreeSlots(List<Candidate> candidates) {
        for (var candidate : candidates) {
            var need = candidate.need();
            if (!need.needsTarget()) {
                return Optional.of(need.removal());
            }
            if (slots.canSend(need.shard())) {
                for (var target : candidate.targets()) {
                    if (slots.canReceive(target)) {
                        return Optional.of(need.moveTo(target));
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** A need that can be met, with its targets, best first. */
    private record Candidate(Need need, List<NodeView> targets) {
        /** Orders repairs so that the shard with the fewest working copies is first. */
        int copiesAtRisk() {
            return need.purpose().isRepair() ? need.shard().upToDateCopies() : 0;
        }

        int replicasOfBestTarget() {
            return targets.isEmpty() ? -1 : targets.get(0).plannedReplicas();
        }
    }
}
