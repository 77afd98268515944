/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that partitions the leader from one follower. The third node can reach both, and could be drawn into endless
 * elections.
 */
final class PartitionPair implements Fault {
    private static final Duration MIN = Duration.ofSeconds(2);

    private final Duration max;

    PartitionPair(Duration max) {
        this.max = max;
    }

    @Override
    public String name() {
        return "partition-pair";
    }

    @Override
    public String about() {
        return "the leader and one follower cannot reach each other but can both reach the third node, until"
                + " all protocols have been served and for up to " + max.toSeconds() + " s more";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.NETWORK);
    }

    @Override
    public void strike(Ground ground) throws Exception {
        var leader = Role.LEADER.draw(ground);
        var follower = Role.FOLLOWER.draw(ground);
        var longer = ground.draw(MIN, max);
        ground.note(leader.label() + " and " + follower.label());
        ground.broken();
        leader.network().cutOffFrom(follower);
        ground.awaitService();
        ground.pause(longer);
        ground.broken();
        leader.network().heal();
        ground.awaitWhole();
        ground.awaitService();
    }
}
