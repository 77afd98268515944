/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.probe.JavaHeap;
import io.quorummq.probe.SendProbe;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Measures the outage after the leader is killed: with no data, with idle queues, with a backlog, and with dead letters. Each case has a
 * new cluster, so that it inherits neither the data nor the compiled code of the previous one.
 */
final class FailoverBenchmark {
    static final int NODES = 3;

    /** The broker's default, which leaves room for the queues of the backlog. */
    private static final int QUEUE_LIMIT_MIN = 1000;

    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    private final Settings settings;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final Consumer<String> progress;

    FailoverBenchmark(Settings settings, InstantSource clock, RandomGenerator random, Consumer<String> progress) {
        this.settings = settings;
        this.clock = clock;
        this.random = random;
        this.progress = progress;
    }

    FailoverReport run() throws Exception {
        var empty = withoutData();
        var idle = settings.idleQueues() == 0 ? List.<FailoverReport.IdleQueues>of() : withIdleQueues();
        return new FailoverReport(
                empty,
                idle.stream().findFirst(),
                idle.stream().skip(1).findFirst(),
                settings.messages() == 0 ? Optional.empty() : Optional.of(withBacklog()),
                settings.deadLetters() == 0 ? Optional.empty() : Optional.of(withDeadLetters()));
    }

    private FailoverReport.Failovers withoutData() throws Exception {
        try (var cluster = start("empty", "")) {
            return killLeaders(List.of(cluster), null).get(0);
        }
    }

    /** Returns the result without a plugin, followed by that with the plugin if there is one. */
    private List<FailoverReport.IdleQueues> withIdleQueues() throws Exception {
        try (var plain = start("idle queues", "")) {
            if (settings.plugin().isEmpty()) {
                return withIdleQueues(List.of(plain));
            }
            try (var withPlugin = start("with plugin", settings.plugin())) {
                return withIdleQueues(List.of(plain, withPlugin));
            }
        }
    }

    private List<FailoverReport.IdleQueues> withIdleQueues(List<LocalCluster> clusters) throws Exception {
        var queues = new ManyQueues(settings.idleQueues());
        for (var cluster : clusters) {
            try (var cmq = cluster.cmq(cluster.awaitLeader(WAIT_MAX))) {
                queues.create(cmq, progress);
            }
        }
        var failovers = killLeaders(clusters, null);
        progress.accept("listing the queues");
        for (var cluster : clusters) {
            try (var cmq = cluster.cmq(cluster.awaitLeader(WAIT_MAX))) {
                queues.requireListed(cmq);
            }
        }
        return failovers.stream()
                .map(ofCluster -> new FailoverReport.IdleQueues(settings.idleQueues(), ofCluster))
                .toList();
    }

    private FailoverReport.Backlog withBacklog() throws Exception {
        try (var cluster = start("backlog", "")) {
            var login = cluster.access().credential();
            var backlog = new BenchBacklog(
                    cluster, login, settings.queues(), settings.messageBytes(), clock, random, progress);
            backlog.fill(settings.messages());
            var failovers = killLeaders(List.of(cluster), backlog).get(0);
            return new FailoverReport.Backlog(failovers, backlog.drain());
        }
    }

    private FailoverReport.Failovers withDeadLetters() throws Exception {
        try (var cluster = start("dead letters", "")) {
            var letters = new DeadLetters(cluster, settings.deadLetters(), settings.messageBytes());
            letters.fill(progress);
            var failovers = killLeaders(List.of(cluster), null).get(0);
            letters.requireAll();
            return failovers;
        }
    }

    private LocalCluster start(String name, String plugin) throws IOException, InterruptedException {
        progress.accept("starting a cluster for the case: " + name);
        var properties =
                Map.of("quorummq.raft.election.timeout.millis", Integer.toString(settings.electionTimeoutMillis()));
        return settings.clusters().start(NODES, 1, properties, cluster -> {
            cluster.disableAutomaticSplits();
            cluster.setQueueLimit(Math.max(
                    QUEUE_LIMIT_MIN, Math.max(settings.idleQueues(), settings.deadLetters() / DeadLetters.PER_QUEUE)));
            if (!plugin.isEmpty()) {
                for (var node : cluster.nodes()) {
                    new BrokerXmlEditor(node.home())
                            .replace("</broker-plugins>", "<broker-plugin class-name='" + plugin + "'/>$0");
                }
            }
        });
    }

    /**
     * Kills the leaders of the clusters in turns, so that a change in the machine's speed affects all alike. Leaves the last
     * leaders dead, because the checks that follow need only two nodes.
     */
    private List<FailoverReport.Failovers> killLeaders(List<LocalCluster> clusters, @Nullable BenchBacklog backlog)
            throws Exception {
        var results = new ArrayList<FailoverReport.Failovers>();
        for (var cluster : clusters) {
            results.add(new FailoverReport.Failovers(
                    List.of(),
                    List.of(),
                    new JavaHeap(cluster.awaitLeader(WAIT_MAX).pid()).liveBytes()));
        }
        for (var kill = 1; kill <= settings.kills(); kill++) {
            for (var turn = 0; turn < clusters.size(); turn++) {
                if (clusters.size() > 1) {
                    progress.accept(turn == 0 ? "without the plugin" : "with the plugin");
                }
                results.set(turn, killLeader(clusters.get(turn), backlog, results.get(turn)));
            }
        }
        return results;
    }

    /** Returns the earlier measurements of the cluster with those of one more kill. */
    private FailoverReport.Failovers killLeader(
            LocalCluster cluster, @Nullable BenchBacklog backlog, FailoverReport.Failovers earlier) throws Exception {
        var outages = new ArrayList<>(earlier.outages());
        var deliveries = new ArrayList<>(earlier.deliveries());
        cluster.startAll();
        cluster.awaitHealthy(WAIT_MAX);
        var queue = backlog == null ? "" : backlog.fullestQueue();
        cluster.settle(settings.settle(), WAIT_MAX);
        var leader = cluster.awaitLeader(WAIT_MAX);
        var survivors = new ArrayList<>(cluster.nodes());
        survivors.remove(leader);
        try (var probe = new SendProbe(cluster, survivors, cluster.access().credential())) {
            probe.awaitService(WAIT_MAX);
            if (!leader.isLeader()) {
                throw new IOException(leader + " stopped responding as the leader before it was killed;"
                        + " use an idle machine or a longer --election-timeout");
            }
            probe.reset();
            var killed = System.nanoTime();
            leader.kill();
            if (backlog != null) {
                deliveries.add(Duration.ofNanos(backlog.takeOne(survivors.get(0), queue) - killed));
            }
            probe.awaitService(WAIT_MAX);
            var outage = probe.longestGap();
            outages.add(outage);
            progress.accept("kill %d of %d (%s): outage of %d ms"
                    .formatted(outages.size(), settings.kills(), leader, outage.toMillis()));
        }
        return new FailoverReport.Failovers(outages, deliveries, earlier.heapBytes());
    }

    /** The data of the cases, of which 0 skips a case, and the settings of their clusters. */
    record Settings(
            int kills,
            int idleQueues,
            String plugin,
            long messages,
            int deadLetters,
            int queues,
            int messageBytes,
            Duration settle,
            int electionTimeoutMillis,
            LocalClusterOptions.Template clusters) {}
}
