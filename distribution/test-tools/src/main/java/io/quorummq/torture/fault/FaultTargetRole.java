/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.LocalNode;
import java.time.Duration;

/** Selects the node that a fault targets by its Raft role in the targeted shard. */
public enum FaultTargetRole {
    /** The current leader. */
    LEADER {
        @Override
        public LocalNode pickNode(FaultContext context) throws InterruptedException {
            return context.awaitLeader(LEADER_MAX);
        }
    },
    /** A randomly chosen follower. */
    FOLLOWER {
        @Override
        public LocalNode pickNode(FaultContext context) throws InterruptedException {
            var others = context.replicasExcept(LEADER.pickNode(context));
            return others.get(context.random().nextInt(others.size()));
        }
    };

    private static final Duration LEADER_MAX = Duration.ofMinutes(1);

    /** Returns a node that currently has this role. */
    public abstract LocalNode pickNode(FaultContext context) throws InterruptedException;

    /** Returns the role as it appears in the name of a fault. */
    String label() {
        return this == LEADER ? "leader" : "follower";
    }
}
