/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.ClusterFailure;
import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.time.Duration;

/**
 * Runs those clients of the fault-injection test that do not fail over, and runs them again
 * if the leader changes, as it can on an overloaded machine.
 */
final class LeaderClients {
    private static final Duration LEADER_MAX = Duration.ofMinutes(3);
    private static final Duration ELECTION_MAX = Duration.ofSeconds(10);
    private static final int FAILOVERS_MAX = 5;

    private LeaderClients() {}

    /**
     * Runs the clients. Fails if an attempt throws a {@link FaultFailure}, or any other exception that is not explained
     * by a leader change.
     */
    static void run(FaultContext context, Attempt attempt) throws Exception {
        for (var failovers = 0; ; failovers++) {
            var leader = context.awaitLeader(LEADER_MAX);
            var term = term(context, leader);
            try {
                attempt.run(leader, failovers > 0);
                return;
            } catch (FaultFailure | ClusterFailure | InterruptedException e) {
                throw e;
            } catch (Exception e) {
                if (failovers == FAILOVERS_MAX || !hasEnded(context, term)) {
                    throw new FaultFailure("a client failed with " + e);
                }
                context.note("the leader changed; continuing on the new leader");
            }
        }
    }

    /** Returns whether a leader of another term appears within a few seconds. */
    static boolean hasEnded(FaultContext context, long term) throws Exception {
        return FaultWaits.holdsWithin(context, ELECTION_MAX, () -> {
            context.cluster().requireAlive();
            return term(context, context.awaitLeader(LEADER_MAX)) != term;
        });
    }

    static long term(FaultContext context, LocalNode node) throws IOException {
        return node.metrics().term(context.shard());
    }

    /** The work that the clients perform against one leader. */
    interface Attempt {
        void run(LocalNode leader, boolean isAfterFailover) throws Exception;
    }
}
