/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.standby;

import io.quorummq.core.thread.Poller;
import io.quorummq.localcluster.ClusterFailure;
import io.quorummq.localcluster.ClusterSettings;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalSites;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** One run of {@code quorummq-test torture --standby}. It checks the clients' history after every fault. */
public final class StandbyTorture {
    /** The largest number of shards with which a run begins. */
    public static final int SHARDS_MAX = 6;

    private static final int SPLITS = 2;
    private static final Duration DRAIN_MAX = Duration.ofMinutes(2);

    /** Lets the held queues fill before a fault. */
    private static final Duration CALM = Duration.ofSeconds(2);

    private final Settings settings;
    private final PrintWriter out;
    private final InstantSource clock;
    private final SecureRandom secrets;
    private final long begun = System.nanoTime();

    /**
     * What a run does.
     *
     * @param length how long faults are injected, or zero to inject each of them {@code rounds} times
     */
    public record Settings(
            ClusterSettings cluster,
            int shards,
            long seed,
            List<StandbyFault> faults,
            Duration length,
            int rounds,
            int rate,
            Duration longest) {}

    public StandbyTorture(Settings settings, PrintWriter out, InstantSource clock, SecureRandom secrets) {
        this.settings = settings;
        this.out = out;
        this.clock = clock;
        this.secrets = secrets;
    }

    /** Runs the test and returns whether all guarantees held. If not, the nodes' logs are kept. */
    public boolean run() throws IOException, InterruptedException {
        print("seed %d, faults: %s".formatted(settings.seed(), settings.faults()));
        try (var cluster = LocalCluster.create(LocalSites.withRoom(settings.cluster()), secrets, System::nanoTime)) {
            var isSound = false;
            try {
                cluster.setWarmUps(0);
                cluster.disableAutomaticSplits();
                cluster.disableCopyDiskLimit();
                cluster.startAll();
                cluster.awaitStarted(SiteFaults.RECOVERY_MAX);
                isSound = torture(cluster);
            } catch (ClusterFailure e) {
                print("FAILED: " + e.getMessage());
            } finally {
                if (!isSound) {
                    var directory = settings.cluster().directory();
                    var logs = directory.resolveSibling(directory.getFileName() + "-logs");
                    cluster.keepLogs(logs);
                    print("the nodes' logs are kept in " + logs);
                }
            }
            return isSound;
        }
    }

    private boolean torture(LocalCluster cluster) throws IOException, InterruptedException {
        var groups = IntStream.range(0, settings.shards() + SPLITS)
                .mapToObj(number -> "group" + number)
                .toList();
        var unsplit = new ArrayDeque<>(groups.subList(1, groups.size()));
        var history = new SiteHistory();
        var random = new SplittableRandom(settings.seed());
        try (var sites = new LocalSites(cluster, clock);
                var load = new SiteLoad(cluster, sites, groups, settings.rate(), history, clock)) {
            while (unsplit.size() > SPLITS) {
                SiteFaults.splitOff(sites.primary(), unsplit.remove());
            }
            sites.startAll();
            sites.awaitInSync(SiteFaults.RECOVERY_MAX);
            var faults = new SiteFaults(sites, history, unsplit, settings.longest(), random, clock, this::print);
            var counts = new TreeMap<StandbyFault, Integer>();
            var start = System.nanoTime();
            var waiting = new ArrayList<StandbyFault>();
            for (var injected = 0; isDue(injected, start); injected++) {
                if (waiting.isEmpty()) {
                    waiting.addAll(settings.faults());
                }
                var fault = waiting.remove(random.nextInt(waiting.size()));
                Poller.SYSTEM.sleep(CALM);
                print(fault.toString());
                fault.inject(faults);
                counts.merge(fault, 1, Integer::sum);
                sites.awaitInSync(SiteFaults.RECOVERY_MAX);
                var violations = load.drain(DRAIN_MAX);
                if (!violations.isEmpty()) {
                    throw new ClusterFailure(String.join("\n", violations));
                }
            }
            print("injected: " + counts);
            print(history.toString());
            var verified = sites.primary().get(0).command("cluster", "verify");
            if (!verified.isSuccess() || !cluster.fatalErrors().isEmpty()) {
                throw new ClusterFailure(verified.out() + verified.err() + String.join("\n", cluster.fatalErrors()));
            }
            print("all guarantees held");
            return true;
        }
    }

    private boolean isDue(int injected, long start) {
        return settings.length().isZero()
                ? injected < settings.rounds() * settings.faults().size()
                : Poller.SYSTEM.since(start).compareTo(settings.length()) < 0;
    }

    private void print(String line) {
        var seconds = Poller.SYSTEM.since(begun).toSeconds();
        out.printf(Locale.ROOT, "%3d:%02d  %s%n", seconds / 60, seconds % 60, line);
        out.flush();
    }
}
