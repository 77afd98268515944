/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.time;

import java.util.Collection;
import java.util.Comparator;
import java.util.OptionalLong;

/**
 * Determines where the cluster time resumes under a leader that does not know it, because its process started after the
 * previous leader's last announcement.
 *
 * <p>If the cluster time is still running on any member, this was a failover and the time continues from there.
 * Otherwise all nodes were stopped, and only their wall clocks know how much time has passed.
 *
 * @param notBefore a lower bound for the time, in addition to the time in the log; empty if too few members
 *     responded
 * @param settled whether no further response could move the time by more than the permitted clock skew
 */
record InitialClusterTime(OptionalLong notBefore, boolean settled) {
    /** The permitted clock skew, both between a node's wall clock and the cluster time and between two wall clocks. */
    static final long DIFFERENCE_MILLIS_MAX = 2_000;

    /**
     * Determines the starting time from the readings of this node and of the members that responded.
     *
     * <p>If only wall clocks are available, the result is the latest time that a majority of <em>all</em> members has
     * reached. With three of three responses, that is the median, so a single wrong clock has no effect, whether it is
     * ahead or behind. With two of three, it is the earlier of the two: either may be wrong, and a time that is too
     * early delivers messages late, while one that is too late would deliver them early. The third node can only move
     * the time forward, so it is queried until it responds or the other two agree.
     *
     * @param members the number of members, including those that did not respond
     */
    static InitialClusterTime of(int members, Collection<NodeTime> known) {
        var running = known.stream()
                .filter(NodeTime::running)
                .mapToLong(NodeTime::clusterMillis)
                .max();
        if (running.isPresent()) {
            // Use the maximum. A process that was paused or has received few updates is behind, but none is ahead.
            return new InitialClusterTime(running, true);
        }
        var walls = known.stream()
                .map(NodeTime::wallMillis)
                .sorted(Comparator.reverseOrder())
                .toList();
        var majority = members / 2 + 1;
        if (walls.size() < majority) {
            return new InitialClusterTime(OptionalLong.empty(), false);
        }
        var reached = walls.get(majority - 1);
        var silent = Math.max(0, members - walls.size());
        // The latest possible result, if the clocks of all members that did not respond were far ahead.
        var reachable = silent < majority ? walls.get(majority - 1 - silent) : Long.MAX_VALUE;
        return new InitialClusterTime(OptionalLong.of(reached), reachable - reached <= DIFFERENCE_MILLIS_MAX);
    }
}
