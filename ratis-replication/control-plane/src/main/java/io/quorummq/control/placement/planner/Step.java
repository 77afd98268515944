/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import java.util.Optional;

/** One decision of the planner. */
public sealed interface Step {
    int shard();

    /** Returns why the step is taken, as a clause for operators, such as "n4 is being drained". */
    String reason();

    /**
     * Changes the members of a shard in one Raft configuration change, once the new replica has caught up. The nodes
     * are the same if a lost replica is rebuilt in place.
     *
     * @param from the node whose replica is removed, or empty to add a copy
     * @param to the node that gets a new replica, or empty to remove a copy
     */
    record Move(int shard, Optional<String> from, Optional<String> to, String reason) implements Step {}

    /** Gives up the shard's running move. */
    record Abort(int shard, String reason) implements Step {}
}
