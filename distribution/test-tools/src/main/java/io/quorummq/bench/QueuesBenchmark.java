/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.probe.JavaHeap;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Creates so many queues in one tenant that they are spread over shards, and checks that they all work. */
final class QueuesBenchmark {
    private static final String TENANT = "many";
    private static final int NODES = 3;

    /** A node that collects a large heap responds late, which must not cause an election. */
    private static final Map<String, String> PROPERTIES = Map.of("quorummq.raft.election.timeout.millis", "3000");

    private static final String QUEUES_USED = "quorummq_limit_used{limit=\"queues-max\"";

    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    private static final Duration SETTLE = Duration.ofSeconds(3);

    private final Settings settings;
    private final Consumer<String> progress;
    private final ManyQueues queues;
    private final List<QueuesReport.Step> steps = new ArrayList<>();

    QueuesBenchmark(Settings settings, Consumer<String> progress) {
        this.settings = settings;
        this.progress = progress;
        this.queues = new ManyQueues(settings.queues());
    }

    /** Runs the benchmark. Throws an exception if a check fails. */
    QueuesReport run() throws Exception {
        progress.accept("starting a cluster");
        try (var cluster = settings.clusters().start(NODES, 1, PROPERTIES, this::configure)) {
            var tenant = cluster.shards().createTenant(TENANT, 0);
            cluster.shards().allowSpread(TENANT);
            try (var cmq = cluster.cmq(cluster.nodes().get(0), tenant)) {
                measure("split", () -> split(cluster));
                measure("create", () -> queues.create(cmq, progress));
                progress.accept("spreading the leaders");
                cluster.shards().spreadLeaders();
                measure("list", () -> queues.requireListed(cmq));
                measure("send and receive", () -> {
                    queues.send(cmq, "first-");
                    queues.receive(cmq, "first-");
                });
            }
            var shards = shards(cluster);
            var heaps = new LinkedHashMap<String, Long>();
            for (var node : cluster.nodes()) {
                heaps.put(node.label(), new JavaHeap(node.pid()).liveBytes());
            }
            for (var kill = 1; kill <= settings.kills(); kill++) {
                if (kill > 1) {
                    rejoin(cluster, tenant);
                }
                failOver(cluster, tenant, kill);
            }
            return new QueuesReport(settings.queues(), queues.sample().size(), shards, heaps, steps);
        }
    }

    private void configure(LocalCluster cluster) throws IOException {
        cluster.disableAutomaticSplits();
        cluster.setQueueLimit(settings.queues());
    }

    /** Gives each further range of names a shard of its own. */
    private void split(LocalCluster cluster) throws IOException, InterruptedException {
        var names = queues.names();
        for (var first = settings.shardQueues(); first < names.size(); first += settings.shardQueues()) {
            cluster.shards().split(TENANT, new NameRange(names.get(first), Optional.empty()));
        }
        cluster.awaitHealthy(WAIT_MAX);
    }

    private static List<QueuesReport.ShardQueues> shards(LocalCluster cluster)
            throws IOException, InterruptedException {
        var shards = new ArrayList<QueuesReport.ShardQueues>();
        for (var shard = 0; shard < cluster.shardCount(); shard++) {
            var leader = cluster.awaitLeader(shard, WAIT_MAX);
            var count = (int) leader.metrics().ofShard(shard).sum(QUEUES_USED);
            shards.add(new QueuesReport.ShardQueues(shard, leader.label(), count));
        }
        return shards;
    }

    /** Restarts the killed node and makes it a leader again. The list waits until it has loaded its idle queues. */
    private void rejoin(LocalCluster cluster, Credential tenant) throws Exception {
        cluster.startAll();
        cluster.awaitHealthy(WAIT_MAX);
        cluster.shards().spreadLeaders();
        try (var cmq = cluster.cmq(cluster.nodes().get(0), tenant)) {
            queues.requireListed(cmq);
        }
    }

    /** Kills the node that is the leader of the most shards, and repeats the checks without it. */
    private void failOver(LocalCluster cluster, Credential tenant, int kill) throws Exception {
        var victim = Collections.max(cluster.nodes(), Comparator.comparingLong(node -> ledShards(cluster, node)));
        var survivor = cluster.nodes().stream().filter(node -> node != victim).findFirst();
        try (var cmq = cluster.cmq(survivor.orElseThrow(), tenant)) {
            var kept = "kept-" + kill + "-";
            var last = "last-" + kill + "-";
            queues.send(cmq, kept);

            cluster.awaitHealthy(WAIT_MAX);
            cluster.settle(SETTLE, WAIT_MAX);
            progress.accept("killing " + victim);
            measure("failover", () -> {
                victim.kill();
                queues.send(cmq, last);
            });
            measure("receive after failover", () -> {
                queues.receive(cmq, kept);
                queues.receive(cmq, last);
            });
            measure("list after failover", () -> queues.requireListed(cmq));
        }
    }

    private static long ledShards(LocalCluster cluster, LocalNode node) {
        return IntStream.range(0, cluster.shardCount()).filter(node::isLeader).count();
    }

    private void measure(String name, Action action) throws Exception {
        progress.accept(name);
        var begun = System.nanoTime();
        action.run();
        steps.add(new QueuesReport.Step(name, Duration.ofNanos(System.nanoTime() - begun)));
    }

    /** The number of queues, the number at which a shard is split, the number of failovers, and the settings of the cluster. */
    record Settings(int queues, int shardQueues, int kills, LocalClusterOptions.Template clusters) {}

    private interface Action {
        void run() throws Exception;
    }
}
