/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.time.Duration;
import java.util.Set;

/** A fault that makes every node drop a fraction of its incoming packets. */
final class LossyNetworkFault implements Fault {
    private static final int PERCENT_MAX = 20;
    private static final Duration MIN = Duration.ofSeconds(2);

    private final Duration max;

    LossyNetworkFault(Duration max) {
        this.max = max;
    }

    @Override
    public String name() {
        return "lossy-network";
    }

    @Override
    public String description() {
        return "every node drops 1 to " + PERCENT_MAX + " % of its incoming packets for up to " + max.toSeconds()
                + " s";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.NETWORK);
    }

    @Override
    public boolean isCombinable() {
        return true;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var percent = context.random().nextInt(1, PERCENT_MAX + 1);
        var time = context.randomDuration(MIN, max);
        context.note(percent + " % for " + time.toMillis() + " ms");
        context.markDisruption();
        for (var node : context.cluster().nodes()) {
            node.network().loss(percent);
        }
        context.pause(time);
        for (var node : context.cluster().nodes()) {
            node.network().endLoss();
        }
        context.awaitHealthy();
        context.awaitService();
    }
}
