/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.testing.TestSeed;
import java.time.Duration;
import java.util.List;

/** One history of a cluster: some time with operators, clients and faults, and then without until it has settled. */
final class History {
    private static final Duration SETTLING_MAX = Duration.ofMinutes(10);
    private static final Duration CHECK_PERIOD = Duration.ofSeconds(2);

    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final Users users;
    private final Faults faults;

    History(SimulatedCluster cluster) {
        this.cluster = cluster;
        loop = cluster.loop;
        users = new Users(cluster);
        faults = new Faults(cluster, loop);
    }

    /** Runs the history of a seed, and throws an {@link AssertionError} if it violates an {@link Invariant}. */
    static EventLoop run(long seed) {
        var history = new History(new SimulatedCluster(new EventLoop(seed)));
        return checked(seed, history.loop, history::run);
    }

    static EventLoop checked(long seed, EventLoop loop, Runnable history) {
        LogCapture.during(loop, history);
        loop.violation().ifPresent(violation -> {
            throw new AssertionError(
                    "-D" + TestSeed.PROPERTY + "=" + seed + " violates " + violation.getMessage(),
                    violation.getCause());
        });
        return loop;
    }

    private void run() {
        cluster.nodes.forEach(SimulatedNode::start);
        loop.runFor(Duration.ofSeconds(3));
        users.createTenant();
        var faultRate = loop.pick(List.of(0.02, 0.05, 0.12));
        for (var step = 0; step < 100; step++) {
            loop.runFor(loop.millis(0, 500));
            users.send();
            cluster.checker.askDeposedLeaders();
            if (loop.chance(0.2)) {
                operate(faultRate);
            }
            if (loop.chance(faultRate)) {
                faults.injectOne();
            }
        }
        loop.runFor(Duration.ofSeconds(1));
        settle();
    }

    /** Commands often come in bursts, and are often followed by a crash in the middle of their work. */
    private void operate(double faultRate) {
        do {
            loop.after(loop.millis(0, 30), users::operate);
        } while (loop.chance(0.3));
        if (loop.chance(3 * faultRate)) {
            faults.crashSoon(loop.pick(cluster.nodes), loop.millis(100, 3000));
        }
    }

    void settle() {
        loop.trace("the faults end");
        var deadline = loop.now() + SETTLING_MAX.toNanos();
        var settledLayout = -1L;
        while (loop.violation().isEmpty()) {
            faults.end();
            users.cancelDrains();
            loop.runFor(CHECK_PERIOD);
            var unsettled = new SettlementChecker(cluster).unsettled();
            var revision = cluster.checker.layout().revision();
            if (unsettled.isEmpty() && settledLayout == revision) {
                return;
            }
            settledLayout = unsettled.isEmpty() ? revision : -1;
            loop.require(loop.now() < deadline, Invariant.SETTLES, () -> unsettled.orElse("the layout keeps changing"));
        }
    }
}
