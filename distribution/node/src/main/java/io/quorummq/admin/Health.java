/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

/**
 * Reports the health of a node to load balancers and operators. The methods do not block and may be called from any
 * thread.
 */
public interface Health {
    /** Returns false if threads of this node are stuck, so that only a restart can repair it. */
    default boolean isAlive() {
        return true;
    }

    /** Returns whether this node has caught up with the leader, is in contact with a majority, and is not stopping. */
    boolean isReady();

    /** Returns whether this node is the leader, has loaded its queues and has opened its ports. */
    boolean isLeader();

    /** Returns whether this is a node of a standby site that could become a primary now. */
    default boolean canTakeOver() {
        return false;
    }
}
