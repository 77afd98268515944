/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A leadership handler that records its calls in order, as "lead 3", "lose 3" or "hand over 3". */
public class RecordingLeadershipHandler implements LeadershipHandler {
    public final List<String> events = new CopyOnWriteArrayList<>();
    public final List<Leadership> leaderships = new CopyOnWriteArrayList<>();

    @Override
    public void becomeLeader(Leadership leadership) throws Exception {
        events.add("lead " + leadership.term());
        leaderships.add(leadership);
    }

    @Override
    public void prepareToStepDown(Leadership leadership) throws Exception {
        events.add("hand over " + leadership.term());
    }

    @Override
    public void loseLeadership(Leadership leadership) throws Exception {
        events.add("lose " + leadership.term());
    }
}
