/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.LocalNode;
import io.quorummq.torture.cluster.Need;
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
final class PowerCut implements Fault {
    private final Extent extent;

    PowerCut(Extent extent) {
        this.extent = extent;
    }

    @Override
    public String name() {
        return "power-cut-" + extent.inNames();
    }

    @Override
    public String about() {
        return extent.about() + " loses power and all data that was not fsynced";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.DISKS);
    }

    @Override
    public void strike(Ground ground) throws Exception {
        var struck = extent.pick(ground);
        ground.note("cutting the power of %s"
                .formatted(struck.stream().map(LocalNode::label).toList()));
        ground.broken();
        atOnce(struck);
        if (extent.leavesMajority()) {
            ground.awaitService();
        }
        for (var node : struck) {
            node.disk().remount();
        }
        for (var node : struck) {
            node.start();
        }
        ground.awaitWhole();
        ground.awaitService();
    }

    private static void atOnce(List<LocalNode> struck) throws Exception {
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
    enum Extent {
        FOLLOWER("a follower", true) {
            @Override
            List<LocalNode> pick(Ground ground) throws InterruptedException {
                return List.of(Role.FOLLOWER.draw(ground));
            }
        },
        LEADER("the leader", true) {
            @Override
            List<LocalNode> pick(Ground ground) throws InterruptedException {
                return List.of(Role.LEADER.draw(ground));
            }
        },
        MAJORITY("a majority, including the leader,", false) {
            @Override
            List<LocalNode> pick(Ground ground) throws InterruptedException {
                var leader = Role.LEADER.draw(ground);
                var others = ground.cluster().nodes().stream()
                        .filter(node -> node != leader)
                        .toList();
                return List.of(leader, Draws.one(ground.random(), others));
            }
        },
        ALL("every node", false) {
            @Override
            List<LocalNode> pick(Ground ground) {
                return ground.cluster().nodes();
            }
        };

        private final String about;
        private final boolean leavesMajority;

        Extent(String about, boolean leavesMajority) {
            this.about = about;
            this.leavesMajority = leavesMajority;
        }

        abstract List<LocalNode> pick(Ground ground) throws InterruptedException;

        String about() {
            return about;
        }

        boolean leavesMajority() {
            return leavesMajority;
        }

        String inNames() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
