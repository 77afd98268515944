/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import io.quorummq.control.placement.planner.ClusterState.Limits;
import io.quorummq.control.placement.planner.ClusterState.Node;
import java.time.Duration;

/** A node, with its liveness and the replicas that it has, receives and gives up. */
final class NodeView {
    private static final Duration CLEAN_STOP_GRACE = Duration.ofHours(1);
    private static final long DISK_RESERVE_BYTES_MAX = 64L << 20;

    private final Node node;
    private final Limits limits;
    private int replicas;
    private int arriving;
    private int leaving;
    private long arrivingBytes;

    NodeView(Limits limits, Node node) {
        this.limits = limits;
        this.node = node;
    }

    /** Returns a placeholder for a node that a shard still lists although it has left the cluster. */
    static NodeView removed(Limits limits, String label) {
        return new NodeView(limits, new Node(label, label, Duration.ofDays(1), false, true, 0, 0, 0));
    }

    void countReplica() {
        replicas++;
    }

    void countArrival(long bytes) {
        arriving++;
        arrivingBytes += bytes;
    }

    void countDeparture() {
        leaving++;
    }

    String label() {
        return node.label();
    }

    String zone() {
        return node.zone();
    }

    Duration silence() {
        return node.silence();
    }

    boolean isDraining() {
        return node.isDraining();
    }

    boolean hasStoppedCleanly() {
        return node.hasStoppedCleanly();
    }

    boolean isAway() {
        return !node.isResponding() || node.hasStoppedCleanly();
    }

    /** Returns whether the node is away but still expected to return. */
    boolean isRecentlyUnreachable() {
        return isAway() && !isDead();
    }

    boolean isDead() {
        return isAway() && node.silence().compareTo(deadAfter()) >= 0;
    }

    /** Returns the silence after which the node is no longer expected to return, even if healing is turned off. */
    Duration deadAfter() {
        var healAfter = limits.healAfter();
        var getsLongGrace = node.hasStoppedCleanly() || healAfter.isZero();
        if (getsLongGrace && healAfter.compareTo(CLEAN_STOP_GRACE) < 0) {
            return CLEAN_STOP_GRACE;
        }
        return healAfter;
    }

    boolean hasReplicas() {
        return replicas > 0;
    }

    /** Returns the number of replicas after all running moves. Lost replicas do not count. */
    int plannedReplicas() {
        return replicas + arriving - leaving;
    }

    boolean hasHeapForReplica() {
        return replicas + arriving < node.replicasMax();
    }

    /** Returns the free space after the running copies. A partly written copy counts twice, which is the safe side. */
    long plannedFreeBytes() {
        return node.diskFreeBytes() - arrivingBytes;
    }

    boolean staysWithinDiskLimit(long bytes) {
        var usedBytes = node.diskTotalBytes() - plannedFreeBytes() + bytes;
        return usedBytes * 100.0 <= (double) node.diskTotalBytes() * limits.diskPercentMax();
    }

    boolean hasSpaceFor(long bytes) {
        return plannedFreeBytes() - bytes > diskReserveBytes();
    }

    boolean isOutOfDisk() {
        return !isAway() && node.diskTotalBytes() > 0 && node.diskFreeBytes() <= diskReserveBytes();
    }

    /** Writes fail before the reported free space reaches zero, so a small remainder counts as full. */
    private long diskReserveBytes() {
        return Math.min(node.diskTotalBytes() / 100, DISK_RESERVE_BYTES_MAX);
    }
}
