/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

/** The reasons for a move, from the most urgent to the least. */
enum Purpose {
    REPLACE_LOST,
    HEAL,
    ADD_COPY,
    DRAIN,
    REMOVE_SURPLUS,
    SPREAD_ZONES,
    BALANCE;

    /** Returns whether the move restores a missing copy. */
    boolean isRepair() {
        return this == REPLACE_LOST || this == HEAL || this == ADD_COPY;
    }

    /** Returns whether the move only improves the placement of a healthy shard. */
    boolean isVoluntary() {
        return this == SPREAD_ZONES || this == BALANCE;
    }
}
