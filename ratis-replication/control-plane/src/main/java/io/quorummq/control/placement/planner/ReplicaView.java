/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

/** A voting member of a shard, with its node and its health. */
record ReplicaView(NodeView node, Health health, boolean isLeader) {
    boolean isLost() {
        return health == Health.LOST;
    }

    boolean isUpToDate() {
        return health == Health.UP_TO_DATE;
    }

    /** A new leader has not missed any follower yet, so its word alone is no reason to give up another replica. */
    boolean isDependable() {
        return isUpToDate() && !node.isAway();
    }

    /** Returns whether the replica may be running, which is all that is known if its shard has no leader. */
    boolean isReachable() {
        return isUpToDate() || (!isLost() && !node.isAway());
    }

    boolean isOn(NodeView other) {
        return node.label().equals(other.label());
    }

    /** The health of a replica, from worst to best. */
    enum Health {
        LOST,
        /** Both the planner and the shard's leader have missed it for long enough to rebuild it. */
        DEAD,
        /** It is silent or lagging, but expected to catch up. */
        BEHIND,
        UP_TO_DATE
    }
}
