/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.site.SiteControl;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** One history of two sites, whose operator switches over, cancels, promotes and removes amid faults. */
final class SiteHistory {
    private static final int COMMANDS = 7;
    private static final int SETTLING_ATTEMPTS_MAX = 60;

    private final EventLoop loop;
    private final SimulatedSites sites;
    private double faultRate;

    private interface Command {
        void run(SiteControl control) throws IOException, InterruptedException;
    }

    private SiteHistory(long seed) {
        loop = new EventLoop(seed);
        sites = new SimulatedSites(loop);
    }

    /** Works like {@link History#run}. */
    static EventLoop run(long seed) {
        var history = new SiteHistory(seed);
        return History.checked(seed, history.loop, history::run);
    }

    private void run() {
        sites.nodes.forEach(SimulatedSiteNode::start);
        tick();
        loop.runFor(Duration.ofSeconds(3));
        faultRate = loop.pick(List.of(0.03, 0.1, 0.25));
        var forceRate = loop.chance(0.5) ? 0 : 0.3;
        for (var step = 0; step < COMMANDS; step++) {
            operate(forceRate);
            loop.runFor(loop.chance(0.4) ? Duration.ZERO : loop.millis(0, 3000));
        }
        settle();
    }

    private void tick() {
        loop.after(loop.millis(0, 800), this::tick);
        sites.checker.send();
        if (loop.chance(faultRate)) {
            injectFault(loop.pick(sites.nodes), loop.millis(100, 6000));
        }
    }

    private void injectFault(SimulatedSiteNode node, Duration time) {
        var fault =
                loop.pick(List.of("crash", "crash soon", "crash the site of", "cut off", "disturb", "break", "damage"));
        loop.trace("FAULT " + fault + " " + node + " for " + time.toMillis() + " ms");
        switch (fault) {
            case "crash" -> node.restartAfter(time);
            case "crash soon" ->
                Optional.ofNullable(node.process)
                        .ifPresent(process ->
                                process.scheduler.crashAfter(1 + loop.below(3), () -> node.restartAfter(time)));
            case "crash the site of" ->
                sites.nodes.stream().filter(node::isAt).forEach(other -> other.restartAfter(time));
            case "cut off" -> sites.cutUntil = loop.now() + time.toNanos();
            case "disturb" -> {
                sites.faultRate = 0.1;
                loop.after(time, () -> sites.faultRate = 0);
            }
            case "break" -> {
                node.cannotStart = true;
                node.isFaultVisible = loop.chance(0.3);
                loop.after(time.multipliedBy(3), () -> node.cannotStart = false);
            }
            default -> damage(node);
        }
    }

    /** Spares the last copy of a message, against whose loss nothing protects. */
    private void damage(SimulatedSiteNode node) {
        if (node.copy != null) {
            node.copy.isDamaged = true;
            node.copy.isDamaged = sites.checker.hasEverything();
        }
    }

    /** Returns the nodes that no promotion has left out. The manual forbids promoting the others. */
    private List<SimulatedSiteNode> usable() {
        return sites.nodes.stream()
                .filter(node -> sites.nodes.stream()
                        .filter(node::isAt)
                        .allMatch(other -> other.site.nodes().containsKey(node.label)))
                .toList();
    }

    private void operate(double forceRate) {
        var standbys = usable().stream()
                .filter(node -> !node.state.role().isPromoted())
                .toList();
        var node = loop.pick(standbys.isEmpty() || loop.chance(0.2) ? usable() : standbys);
        var spare = node.label.charAt(0) + "3";
        var without = !node.label.equals(spare) && loop.chance(0.1) ? Set.of(spare) : Set.<String>of();
        var life = loop.chance(0.5) ? loop.millis(0, 2000) : Duration.ofSeconds(5);
        if (loop.chance(forceRate)) {
            execute("promote", node, life, control -> control.promote(without));
        } else if (loop.chance(0.25)) {
            execute("cancel", loop.pick(usable()), life, control -> control.cancel(false));
        } else if (loop.chance(0.03)) {
            sites.serving().stream().findFirst().ifPresent(this::remove);
        } else {
            if (loop.chance(0.15)) {
                loop.after(loop.millis(0, 1000), () -> damage(node));
            }
            execute("switchover", node, life, control -> control.switchOver(without));
        }
    }

    private void remove(SimulatedSiteNode node) {
        execute("remove", node, Duration.ofSeconds(5), control -> {
            if (!control.mayHaveRival() && sites.serves(node)) {
                sites.append(node, SiteData.UNPAIR);
            }
        });
    }

    /** Runs a command, which is killed after some time. */
    private void execute(String name, SimulatedSiteNode node, Duration life, Command command) {
        if (node.isUnpaired()) {
            return;
        }
        loop.trace("OPERATOR " + name + " on " + node);
        var process = new SimulatedScheduler(loop);
        loop.after(life, process::end);
        try {
            command.run(new SiteControl(
                    node.filesOf(process), sites.clientOf(node, process), loop::trace, loop::instant, loop::newId));
            loop.reached(name + " command");
        } catch (IOException | InterruptedException | CancellationException | CompletionException e) {
            loop.trace(name + " failed: " + e.getMessage());
        }
    }

    /** Whatever has happened, the documented commands must make one site serve. */
    private void settle() {
        loop.trace("the faults end");
        faultRate = 0;
        sites.nodes.forEach(node -> node.cannotStart = false);
        for (var attempt = 0; loop.violation().isEmpty() && !isSettled(); attempt++) {
            loop.require(
                    attempt < SETTLING_ATTEMPTS_MAX,
                    Invariant.SETTLES,
                    () -> sites.serving() + " of " + sites.nodes + " serve");
            loop.runFor(Duration.ofSeconds(3));
            if (sites.serving().isEmpty() && (attempt < 3 || loop.chance(0.3))) {
                execute("cancel", loop.pick(usable()), Duration.ofSeconds(4), control -> control.cancel(false));
            } else if (sites.serving().isEmpty()) {
                var node = loop.pick(usable());
                execute(
                        "promote",
                        node,
                        Duration.ofSeconds(4),
                        control -> control.promote(loop.chance(0.5) ? Set.of() : withoutCopies(node)));
            }
        }
        sites.checker.send();
    }

    private Set<String> withoutCopies(SimulatedSiteNode site) {
        return usable().stream()
                .filter(node -> node.isAt(site) && node.copy == null)
                .map(node -> node.label)
                .collect(Collectors.toSet());
    }

    private boolean isSettled() {
        var serving = sites.serving();
        if (serving.stream().anyMatch(SimulatedSiteNode::isUnpaired)) {
            return usable().stream()
                    .filter(node -> serving.stream().noneMatch(node::isAt))
                    .allMatch(node -> node.state.isRemoved().isPresent()
                            || node.state.role().isPromoted());
        }
        return !serving.isEmpty() && serving.stream().allMatch(serving.get(0)::isAt);
    }
}
