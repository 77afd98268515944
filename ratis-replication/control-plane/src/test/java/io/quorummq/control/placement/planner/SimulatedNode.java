/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

/** The actual state of a node in a {@link SimulatedCluster}. Times are seconds. */
final class SimulatedNode {
    static final long DISK_BYTES = 200_000_000_000L;

    final String label;
    String zone;
    boolean isUp = true;
    boolean hasStoppedCleanly;
    boolean isDraining;
    boolean isRemoved;

    /** Whether only the planner cannot reach the node. */
    boolean isCutOff;

    long downSince;
    long unreachableSince;

    /** The disk space that other programs use. */
    long foreignBytes;

    long replicaBytes;
    int replicasMax = 15;

    SimulatedNode(String label, String zone) {
        this.label = label;
        this.zone = zone;
    }

    boolean isReachable() {
        return isUp && !isCutOff;
    }

    void stop(long now, boolean isClean) {
        if (isReachable()) {
            unreachableSince = now;
        }
        if (isUp) {
            isUp = false;
            downSince = now;
            hasStoppedCleanly = isClean;
        }
    }

    void cutOff(long now) {
        if (isReachable()) {
            isCutOff = true;
            unreachableSince = now;
        }
    }

    void recover() {
        isUp = true;
        isCutOff = false;
        hasStoppedCleanly = false;
    }

    @Override
    public String toString() {
        return label;
    }
}
