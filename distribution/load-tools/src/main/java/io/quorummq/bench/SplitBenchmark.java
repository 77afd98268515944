/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.probe.SendProbe;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Measures the pause that a shard split causes when the moving tenant has a backlog, and that of a failover. */
final class SplitBenchmark {
    private static final String MOVING = "moving";
    private static final int NODES = 3;
    private static final int PRODUCERS = 4;
    private static final int OUTSTANDING = 256;
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);
    private static final Duration QUIET = Duration.ofMinutes(1);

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
            var sent = fill(cluster, tenant);

            var leader = cluster.awaitLeader(WAIT_MAX);
            progress.accept("killing the leader");
            var failover = pauses(cluster, cluster.followers(), tenant, leader::kill);
            leader.start();
            cluster.awaitHealthy(WAIT_MAX);

            progress.accept("splitting");
            var split = pauses(
                    cluster, cluster.nodes(), tenant, () -> cluster.shards().split(MOVING));
            return new SplitReport(sent, stored(cluster, tenant), failover, split);
        }
    }

    /** Builds the backlog and returns the number of confirmed messages. */
    private long fill(LocalCluster cluster, Credential tenant) throws Exception {
        var names = queues().stream().map(tenant.tenant()::addressOf).toList();
        var load = new RoundContext(
                new BenchSettings(
                        BenchSettings.Mode.FILL,
                        Math.min(PRODUCERS, names.size()),
                        0,
                        names,
                        settings.messageBytes(),
                        OUTSTANDING,
                        OptionalDouble.empty(),
                        OptionalLong.of(settings.messages()),
                        Duration.ZERO,
                        WAIT_MAX,
                        1,
                        1,
                        false,
                        Duration.ZERO,
                        QUIET,
                        false),
                DelayGenerator.none(),
                NanoClock.SYSTEM,
                clock,
                random.nextInt());
        var target = new BenchTarget(
                MOVING,
                BenchTarget.Protocol.AMQP,
                "amqp://" + cluster.awaitLeader(WAIT_MAX).at(Port.AMQP),
                Optional.of(tenant));
        var result = new BenchRound(target, 1, load, new ServerProbe(List.of(), List.of(), false), progress)
                .run(new JmsWorkerFactory(target, load));
        if (!result.isClean()) {
            throw new IOException("failed to build the backlog: " + BenchCommand.describeFailures(result));
        }
        cluster.awaitHealthy(WAIT_MAX);
        return result.confirmed();
    }

    private List<String> queues() {
        return IntStream.range(0, settings.queues())
                .mapToObj(queue -> "backlog-" + queue)
                .toList();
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

    private long stored(LocalCluster cluster, Credential tenant) throws Exception {
        var messages = 0L;
        try (var cmq = cluster.cmq(cluster.awaitLeader(WAIT_MAX), tenant)) {
            for (var queue : queues()) {
                messages += cmq.queueAttributes(queue).get().activeMessages();
            }
        }
        return messages;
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
