/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.probe.SendProbe;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Measures the pause that a shard split causes when the moving tenant has a backlog, and that of a failover. */
final class SplitBenchmark {
    private static final String MOVING = "moving";
    private static final int NODES = 3;
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    private final Settings settings;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final Consumer<String> progress;

    SplitBenchmark(Settings settings, InstantSource clock, RandomGenerator random, Consumer<String> progress) {
        this.settings = settings;
        this.clock = clock;
        this.random = random;
        this.progress = progress;
    }

    SplitReport run() throws Exception {
        progress.accept("starting a cluster");
        var properties =
                Map.of("quorummq.raft.election.timeout.millis", Integer.toString(settings.electionTimeoutMillis()));
        try (var cluster = settings.clusters().start(NODES, 1, properties)) {
            var tenant = cluster.shards().createTenant(MOVING, 0);
            var backlog = new BenchBacklog(
                    cluster, tenant, settings.queues(), settings.messageBytes(), clock, random, progress);
            backlog.fill(settings.messages());

            var leader = cluster.awaitLeader(WAIT_MAX);
            progress.accept("killing the leader");
            var failover = pauses(cluster, cluster.followers(), tenant, leader::kill);
            leader.start();
            cluster.awaitHealthy(WAIT_MAX);

            progress.accept("splitting");
            var split = pauses(
                    cluster, cluster.nodes(), tenant, () -> cluster.shards().split(MOVING));
            return new SplitReport(settings.messages(), backlog.count(), failover, split);
        }
    }

    /** Measures how an event affects producers of the moving tenant and of the default tenant, which stays. */
    private static SplitReport.Pauses pauses(
            LocalCluster cluster, List<LocalNode> through, Credential tenant, Event event) throws Exception {
        try (var moving = new SendProbe(cluster, through, tenant);
                var staying = new SendProbe(cluster, through, cluster.access().credential())) {
            moving.awaitService(WAIT_MAX);
            staying.awaitService(WAIT_MAX);
            moving.reset();
            staying.reset();
            var begun = System.nanoTime();
            event.run();
            moving.awaitService(WAIT_MAX);
            staying.awaitService(WAIT_MAX);
            return new SplitReport.Pauses(
                    Duration.ofNanos(System.nanoTime() - begun), moving.longestGap(), staying.longestGap());
        }
    }

    /** The size of the backlog and the settings of the cluster. */
    record Settings(
            long messages,
            int queues,
            int messageBytes,
            int electionTimeoutMillis,
            LocalClusterOptions.Template clusters) {}

    private interface Event {
        void run() throws Exception;
    }
}
