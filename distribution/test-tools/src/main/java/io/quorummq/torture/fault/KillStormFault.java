/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that kills and starts nodes at random, faster than the cluster can stabilize. Sometimes one node is down and
 * sometimes a majority.
 */
final class KillStormFault implements Fault {
    private static final Duration CALM_MIN = Duration.ofSeconds(1);
    private static final Duration CALM_MAX = Duration.ofSeconds(5);

    private final Duration length;

    KillStormFault(Duration length) {
        this.length = length;
    }

    @Override
    public String name() {
        return "storm";
    }

    @Override
    public String description() {
        return "for " + length.toSeconds() + " s, every " + CALM_MIN.toSeconds() + " to " + CALM_MAX.toSeconds()
                + " s a random node is killed, or started if it is down";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var nodes = context.cluster().nodes();
        var kills = 0;
        var passed = Duration.ZERO;
        while (passed.compareTo(length) < 0) {
            context.markDisruption();
            kills += toggle(nodes.get(context.random().nextInt(nodes.size())));
            var calm = context.randomDuration(CALM_MIN, CALM_MAX);
            context.pause(calm);
            passed = passed.plus(calm);
        }
        context.note(kills + " kills");
        context.markDisruption();
        context.cluster().startAll();
        context.awaitHealthy();
        context.awaitService();
    }

    private static int toggle(LocalNode node) throws IOException {
        if (node.isAlive()) {
            node.kill();
            return 1;
        }
        node.start();
        return 0;
    }
}
