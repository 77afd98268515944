/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/**
 * A fault that cuts the power to one or more nodes at once, which loses all data that was not fsynced, and then
 * restarts them.
 */
final class PowerCutFault implements Fault {
    private final AffectedNodes extent;

    PowerCutFault(AffectedNodes extent) {
        this.extent = extent;
    }

    @Override
    public String name() {
        return "power-cut-" + extent.nameSuffix();
    }

    @Override
    public String description() {
        return extent.about() + " loses power and all data that was not fsynced";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.DISKS);
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var struck = extent.pick(context);
        context.note("cutting the power of %s"
                .formatted(struck.stream().map(LocalNode::label).toList()));
        context.markDisruption();
        cutPower(struck);
        if (extent.leavesMajority()) {
            context.awaitService();
        }
        for (var node : struck) {
            node.disk().remount();
        }
        for (var node : struck) {
            node.start();
        }
        context.awaitHealthy();
        context.awaitService();
    }

    static void cutPower(List<LocalNode> struck) throws Exception {
        var threads = Executors.newFixedThreadPool(struck.size());
        try {
            var cuts = new ArrayList<Callable<Boolean>>();
            for (var node : struck) {
                cuts.add(() -> {
                    node.disk().powerCut();
                    node.kill();
                    return true;
                });
            }
            for (var cut : threads.invokeAll(cuts)) {
                cut.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Selects the nodes that lose power. */
    enum AffectedNodes {
        FOLLOWER("a follower", true) {
            @Override
            List<LocalNode> pick(FaultContext context) throws InterruptedException {
                return List.of(FaultTargetRole.FOLLOWER.pickNode(context));
            }
        },
        LEADER("the leader", true) {
            @Override
            List<LocalNode> pick(FaultContext context) throws InterruptedException {
                return List.of(FaultTargetRole.LEADER.pickNode(context));
            }
        },
        MAJORITY("a majority, including the leader,", false) {
            @Override
            List<LocalNode> pick(FaultContext context) throws InterruptedException {
                var leader = FaultTargetRole.LEADER.pickNode(context);
                var others = context.replicasExcept(leader);
                var majority = new ArrayList<>(List.of(leader));
                majority.addAll(RandomChoices.some(context.random(), others, (others.size() + 1) / 2));
                return majority;
            }
        },
        ALL("every node", false) {
            @Override
            List<LocalNode> pick(FaultContext context) {
                return context.cluster().nodes();
            }
        };

        private final String about;
        private final boolean leavesMajority;

        AffectedNodes(String about, boolean leavesMajority) {
            this.about = about;
            this.leavesMajority = leavesMajority;
        }

        abstract List<LocalNode> pick(FaultContext context) throws InterruptedException;

        String about() {
            return about;
        }

        boolean leavesMajority() {
            return leavesMajority;
        }

        String nameSuffix() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
