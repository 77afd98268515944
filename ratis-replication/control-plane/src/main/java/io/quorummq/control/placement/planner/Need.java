/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import java.util.Optional;

/**
 * A change that a shard needs, before a target is chosen for it.
 *
 * @param from the replica to remove, or empty to add a copy
 * @param needsTarget false if the replica is removed without a replacement
 */
record Need(Purpose purpose, ShardView shard, Optional<ReplicaView> from, boolean needsTarget) {
    static Need addition(ShardView shard) {
        return new Need(Purpose.ADD_COPY, shard, Optional.empty(), true);
    }

    static Need of(Purpose purpose, ShardView shard, ReplicaView from, boolean needsTarget) {
        return new Need(purpose, shard, Optional.of(from), needsTarget);
    }

    /** Returns the node of the replica to remove. Must not be called for an addition. */
    NodeView source() {
        return from.orElseThrow().node();
    }

    int replicasOfSource() {
        return from.isPresent() ? source().plannedReplicas() : 0;
    }

    boolean movesLeader() {
        return from.isPresent() && from.get().isLeader();
    }

    boolean rebuildsInPlace(NodeView target) {
        return from.isPresent() && from.get().isLost() && from.get().isOn(target);
    }

    /** Returns the number of the shard's replicas that stay in the zone of a node. */
    int copiesStayingNear(NodeView node) {
        var leavesZone =
                from.isPresent() && !from.get().isLost() && source().zone().equals(node.zone());
        return shard.copiesIn(node.zone()) - (leavesZone ? 1 : 0);
    }

    Step.Move removal() {
        return new Step.Move(shard.number(), Optional.of(source().label()), Optional.empty(), reason());
    }

    Step.Move moveTo(NodeView target) {
        var reason = purpose == Purpose.BALANCE
                ? reason() + " and " + target.label() + " has " + target.plannedReplicas()
                : reason();
        return new Step.Move(
                shard.number(), from.map(replica -> replica.node().label()), Optional.of(target.label()), reason);
    }

    private String reason() {
        return switch (purpose) {
            case REPLACE_LOST -> "the replica on " + source().label() + " is lost";
            case HEAL -> Phrases.silenceOf(source());
            case ADD_COPY -> "the shard has too few copies";
            case DRAIN -> source().label() + " is being drained";
            case REMOVE_SURPLUS -> "the shard has more copies than configured";
            case SPREAD_ZONES ->
                "zone " + source().zone() + " has " + shard.copiesIn(source().zone()) + " copies of the shard";
            case BALANCE -> source().label() + " has " + replicasOfSource() + " replicas";
        };
    }
}
