/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.standby;

import io.quorummq.core.file.FileTrees;
import io.quorummq.core.thread.Poller;
import io.quorummq.localcluster.ClusterFailure;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.localcluster.LocalSites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Injects the {@link StandbyFault}s. */
final class SiteFaults {
    static final Duration RECOVERY_MAX = Duration.ofMinutes(5);

    /** A switchover reports that it has sealed, caught up, compared, prepared each of three nodes, and started. */
    private static final int SWITCHOVER_STEPS = 7;

    /** Up to this step, not all nodes are prepared. */
    private static final int CANCELABLE_STEPS = 5;

    private static final Pattern LOST_AFTER = Pattern.compile("confirmed after (\\S+),");

    private final LocalSites sites;
    private final SiteHistory history;
    private final Queue<String> unsplit;
    private final Duration longest;
    private final RandomGenerator random;
    private final InstantSource clock;
    private final Consumer<String> out;
    private int crashes;

    /**
     * Prepares the faults.
     *
     * @param unsplit the prefixes that splits may move to new shards
     */
    SiteFaults(
            LocalSites sites,
            SiteHistory history,
            Queue<String> unsplit,
            Duration longest,
            RandomGenerator random,
            InstantSource clock,
            Consumer<String> out) {
        this.sites = sites;
        this.history = history;
        this.unsplit = unsplit;
        this.longest = longest;
        this.random = random;
        this.clock = clock;
        this.out = out;
        crashes = random.nextInt(SWITCHOVER_STEPS);
    }

    void cutLink() throws IOException, InterruptedException {
        sites.cutLink();
        hold();
        sites.healLink();
    }

    void killStandby() throws IOException, InterruptedException {
        killAndRestart(random.nextBoolean() ? sites.standby() : List.of(any(sites.standby())));
    }

    void killBothSites() throws IOException, InterruptedException {
        killAndRestart(random.nextInt(3) == 0 ? sites.all() : List.of(any(sites.primary()), any(sites.standby())));
    }

    /** Does nothing once all prefixes have their own shards. */
    void split() throws IOException, InterruptedException {
        if (!unsplit.isEmpty()) {
            kill(List.of(any(sites.standby())));
            splitOff(sites.primary(), unsplit.remove());
            sites.startAll();
        }
    }

    static void splitOff(List<LocalNode> primary, String prefix) throws IOException, InterruptedException {
        repeat(primary.get(0), "shard", "split", "--tenant=default", "--prefix=" + prefix, "--spread", "--yes");
    }

    void switchOver() throws IOException, InterruptedException {
        repeat(any(sites.standby()), "standby", "switchover");
        sites.exchangeRoles();
    }

    void crashSwitchover() throws IOException, InterruptedException {
        var step = 1 + crashes++ % SWITCHOVER_STEPS;
        var victims = switch (random.nextInt(4)) {
            case 0 -> sites.all();
            case 1 -> List.of(any(sites.standby()));
            case 2 -> List.of(any(sites.primary()));
            default -> List.of(any(sites.primary()), any(sites.standby()));
        };
        var reached = new AtomicInteger();
        try (var control = sites.control(line -> {
            if (reached.incrementAndGet() == step) {
                throw new CancellationException(line);
            }
        })) {
            control.switchOver(Set.of());
        } catch (CancellationException crash) {
            out.accept("  the command dies after step " + step + ": " + crash.getMessage());
        }
        killAndRestart(victims);
        if (step <= CANCELABLE_STEPS && random.nextInt(3) == 0) {
            out.accept("  canceling");
            repeat(any(sites.all()), "standby", "switchover", "--cancel");
        } else {
            switchOver();
        }
    }

    void promote() throws IOException, InterruptedException {
        if (random.nextBoolean()) {
            kill(sites.primary());
        } else {
            out.accept("  cutting the link");
            sites.cutLink();
            hold();
        }
        var report = LOST_AFTER.matcher(repeat(any(sites.standby()), "standby", "promote", "--force"));
        if (!report.find()) {
            throw new ClusterFailure("the promotion did not say what it has lost");
        }
        out.accept("  the promotion has lost what was confirmed after " + report.group(1));
        var replaced = sites.primary();
        sites.exchangeRoles();
        hold();
        sites.healLink();
        sites.startAll();
        sites.awaitInSync(RECOVERY_MAX);
        var labels = replaced.stream().map(LocalNode::label).collect(Collectors.toSet());
        history.declare(new SiteHistory.Loss(labels, Instant.parse(report.group(1)), clock.instant()));
        for (var node : replaced) {
            deleteDiverged(node);
        }
    }

    private static void deleteDiverged(LocalNode node) throws IOException {
        var found = new ArrayList<Path>();
        try (var kept = Files.newDirectoryStream(node.data(), "diverged-*")) {
            kept.forEach(found::add);
        }
        if (found.isEmpty()) {
            throw new ClusterFailure(node + " has not kept its diverged data");
        }
        for (var directory : found) {
            FileTrees.delete(directory);
        }
    }

    private void killAndRestart(List<LocalNode> nodes) throws IOException, InterruptedException {
        kill(nodes);
        hold();
        sites.startAll();
    }

    private void kill(List<LocalNode> nodes) {
        out.accept("  killing " + nodes);
        nodes.parallelStream().forEach(LocalNode::kill);
    }

    /** Repeats a command until it succeeds, as its errors tell an operator to, and returns its output. */
    private static String repeat(LocalNode node, String... words) throws IOException, InterruptedException {
        var begun = System.nanoTime();
        var result = node.command(words);
        for (; !result.isSuccess(); result = node.command(words)) {
            if (Poller.SYSTEM.since(begun).compareTo(RECOVERY_MAX) > 0) {
                throw new ClusterFailure("quorummq " + String.join(" ", words) + " keeps failing on " + node + ": "
                        + result.out() + result.err());
            }
            Poller.SYSTEM.sleep(Duration.ofSeconds(2));
        }
        return result.out();
    }

    private LocalNode any(List<LocalNode> nodes) {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private void hold() throws InterruptedException {
        Poller.SYSTEM.sleep(Duration.ofMillis(random.nextLong(longest.toMillis() / 4, longest.toMillis() + 1)));
    }
}
