/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.core.thread.BackgroundTasks;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the leader step down as soon as its files are found to be damaged while it is serving. */
public final class DamagedLeaderMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedLeaderMonitor.class);

    private final String shard;
    private final LeaderRole leaderRole;
    private final BooleanSupplier damaged;
    private long resignedTerm;

    public DamagedLeaderMonitor(String shard, LeaderRole leaderRole, BooleanSupplier damaged) {
        this.shard = shard;
        this.leaderRole = leaderRole;
        this.damaged = damaged;
    }

    /**
     * Steps down if the files are damaged, at most once per term. Must be called periodically, always from the same
     * thread.
     */
    public void check() {
        var leadership = leaderRole.leadership();
        if (leadership.isEmpty() || leadership.get().term() == resignedTerm || !damaged.getAsBoolean()) {
            return;
        }
        resignedTerm = leadership.get().term();
        LOG.error(
                "Shard {}: the files of this node are damaged; stepping down so that another node becomes the"
                        + " leader",
                shard);
        BackgroundTasks.logFailure(leaderRole.resign(), "stepping down as leader");
    }
}
