/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.replication.state.ReplicatedState;

/**
 * A leadership handler that lets this node act as leader only if its files are not known to be damaged. Otherwise it
 * fails, which passes leadership to another node.
 */
public record DamageCheckHandler(LeadershipHandler handler, ReplicatedState state) implements LeadershipHandler {

    @Override
    public void becomeLeader(Leadership leadership) throws Exception {
        var replica = state.replica();
        if (replica.isPresent()) {
            var places = replica.get().damage().locations();
            if (!places.isEmpty()) {
                throw new IllegalStateException("the files of this node are damaged: " + places.get(0)
                        + (places.size() > 1 ? " and " + (places.size() - 1) + " more" : "")
                        + "; they will be repaired from another node");
            }
        }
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
