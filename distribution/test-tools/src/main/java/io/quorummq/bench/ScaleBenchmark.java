/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.localcluster.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Compares the throughput of two local clusters whose nodes have the same CPU quota. */
final class ScaleBenchmark {
    /** A throttled node responds late, which must not cause an election. */
    private static final Map<String, String> PROPERTIES = Map.of("quorummq.raft.election.timeout.millis", "3000");

    private static final Duration WARM_UP_TURN = Duration.ofSeconds(8);

    private final ScaleSettings settings;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final Consumer<String> progress;

    ScaleBenchmark(ScaleSettings settings, InstantSource clock, RandomGenerator random, Consumer<String> progress) {
        this.settings = settings;
        this.clock = clock;
        this.random = random;
        this.progress = progress;
    }

    ScaleReport run() throws Exception {
        try (var first = start(settings.baseline());
                var second = start(settings.measured())) {
            var baseline = new ScaleCluster(first, settings.baseline(), settings, clock, random);
            var measured = new ScaleCluster(second, settings.measured(), settings, clock, random);
            var both = List.of(baseline, measured);
            for (var cluster : both) {
                cluster.createTenants();
            }
            // With the quota, the JIT compiler would use up most of it for a long time.
            warmUp(both);
            for (var cluster : both) {
                cluster.applyQuota();
            }
            return new ScaleReport(settings, compare(baseline, measured));
        }
    }

    private LocalCluster start(ScaleSettings.ClusterSize size) throws IOException, InterruptedException {
        progress.accept("starting a cluster with " + size);
        return settings.clusters().start(size.nodes(), settings.createdShards(size), PROPERTIES);
    }

    private void warmUp(List<ScaleCluster> clusters) throws Exception {
        var turn = settings.round(settings.sends().get(0), WARM_UP_TURN);
        var turnNanos = turn.warmUp().plus(turn.duration()).toNanos();
        for (var n = 0; n * turnNanos < settings.warmUp().toNanos(); n++) {
            var sends = settings.sends().get(n % settings.sends().size());
            for (var cluster : clusters) {
                run("warm-up", cluster, sends, WARM_UP_TURN);
            }
        }
    }

    private List<ScaleReport.Round> compare(ScaleCluster baseline, ScaleCluster measured) throws Exception {
        var rounds = new ArrayList<ScaleReport.Round>();
        for (var number = 1; number <= settings.rounds(); number++) {
            var name = "round " + number;
            for (var sends : settings.sends()) {
                // The order alternates, so that drift in the machine's performance favors neither cluster.
                var isBaselineFirst = number % 2 == 1;
                var first = run(name, isBaselineFirst ? baseline : measured, sends, settings.duration());
                var second = run(name, isBaselineFirst ? measured : baseline, sends, settings.duration());
                rounds.add(new ScaleReport.Round(
                        number, sends, isBaselineFirst ? first : second, isBaselineFirst ? second : first));
            }
        }
        return rounds;
    }

    private ScaleMeasurement run(String name, ScaleCluster cluster, ScaleSettings.Sends sends, Duration time)
            throws Exception {
        var result = cluster.measure(sends, time);
        progress.accept(String.format(
                        Locale.ROOT,
                        "%-9s %-9s %-19s %,9.0f messages/s %s",
                        name,
                        sends,
                        cluster.size(),
                        result.messagesPerSecond(),
                        result.failures())
                .strip());
        return result;
    }
}
