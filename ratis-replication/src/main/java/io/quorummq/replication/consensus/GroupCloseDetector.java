/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.util.OptionalLong;

/**
 * Determines why Ratis closed the group on this node: because the node is no longer a member, or because of a failure.
 * Ratis closes the group first and reports a removal afterward, so a failure is assumed only if no such report arrives
 * in time.
 */
final class GroupCloseDetector {
    static final long NEWS_NANOS_MAX = 10_000_000_000L;

    private OptionalLong closedNanos = OptionalLong.empty();
    private boolean reported;
    private boolean wasMember;

    enum CloseReason {
        GOING_ON,
        /** This node was a member and has been removed. */
        REMOVED,
        /** This node was never a member. */
        NOT_ADMITTED,
        FAILED
    }

    /** Records that Ratis has started to close the group. */
    synchronized void closing(long nowNanos) {
        if (closedNanos.isEmpty()) {
            closedNanos = OptionalLong.of(nowNanos);
        }
    }

    /** Records Ratis' report that the group was closed because this node is not a member. */
    synchronized void notAMember() {
        reported = true;
    }

    /**
     * Returns the current verdict. Must be polled from startup onward, so that it can tell whether this node was ever a
     * member.
     *
     * @param closed whether Ratis has finished closing
     * @param member whether this node is a member according to its own configuration; needed because a leader that
     *     removed itself gets no report
     */
    synchronized CloseReason verdict(long nowNanos, boolean closed, boolean member) {
        wasMember |= member;
        if (closedNanos.isEmpty()) {
            return CloseReason.GOING_ON;
        }
        if (closed && (reported || !member)) {
            return wasMember ? CloseReason.REMOVED : CloseReason.NOT_ADMITTED;
        }
        return nowNanos - closedNanos.getAsLong() > NEWS_NANOS_MAX ? CloseReason.FAILED : CloseReason.GOING_ON;
    }
}
