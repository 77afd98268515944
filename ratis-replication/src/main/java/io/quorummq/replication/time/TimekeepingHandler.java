/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.time;

import io.quorummq.replication.leadership.Leadership;
import io.quorummq.replication.leadership.LeadershipHandler;

/**
 * Establishes the cluster time, the clock that all nodes share for message delays and timeouts, before a newly elected
 * leader starts its broker.
 */
public record TimekeepingHandler(LeadershipHandler handler, ClusterTimeKeeper time) implements LeadershipHandler {

    @Override
    public void becomeLeader(Leadership leadership) throws Exception {
        time.begin(leadership);
        handler.becomeLeader(leadership);
    }

    @Override
    public void prepareToStepDown(Leadership leadership) throws Exception {
        handler.prepareToStepDown(leadership);
    }

    @Override
    public void loseLeadership(Leadership leadership) throws Exception {
        handler.loseLeadership(leadership);
    }

    @Override
    public void leaderChanged() {
        handler.leaderChanged();
    }
}
