/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.LocalNode;
import io.quorummq.torture.cluster.Need;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that kills and starts nodes at random, faster than the cluster can stabilize. Sometimes one node is down and
 * sometimes a majority.
 */
final class Storm implements Fault {
    private static final Duration CALM_MIN = Duration.ofSeconds(1);
    private static final Duration CALM_MAX = Duration.ofSeconds(5);

    private final Duration length;

    Storm(Duration length) {
        this.length = length;
    }

    @Override
    public String name() {
        return "storm";
    }

    @Override
    public String about() {
        return "for " + length.toSeconds() + " s, every " + CALM_MIN.toSeconds() + " to " + CALM_MAX.toSeconds()
                + " s a random node is killed, or started if it is down";
    }

    @Override
    public Set<Need> needs() {
        return Set.of();
    }

    @Override
    public void strike(Ground ground) throws Exception {
        var nodes = ground.cluster().nodes();
        var kills = 0;
        var passed = Duration.ZERO;
        while (passed.compareTo(length) < 0) {
            ground.broken();
            kills += turn(nodes.get(ground.random().nextInt(nodes.size())));
            var calm = ground.draw(CALM_MIN, CALM_MAX);
            ground.pause(calm);
            passed = passed.plus(calm);
        }
        ground.note(kills + " kills");
        ground.broken();
        ground.cluster().startAll();
        ground.awaitWhole();
        ground.awaitService();
    }

    private static int turn(LocalNode node) throws IOException {
        if (node.isAlive()) {
            node.kill();
            return 1;
        }
        node.start();
        return 0;
    }
}
