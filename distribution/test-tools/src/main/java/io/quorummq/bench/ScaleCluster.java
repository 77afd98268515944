/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.localcluster.ProcessorLimit;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** One of the two clusters of {@code bench scale}, with its tenants and the CPU quotas of its nodes. */
final class ScaleCluster {
    /** With the usual 100 ms, a throttled node would stall every commit for most of that time. */
    private static final Duration QUOTA_PERIOD = Duration.ofMillis(10);

    private final LocalCluster cluster;
    private final ScaleSettings.ClusterSize size;
    private final ScaleSettings settings;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final List<Credential> tenants = new ArrayList<>();
    private final List<ProcessorLimit> quotas = new ArrayList<>();

    ScaleCluster(
            LocalCluster cluster,
            ScaleSettings.ClusterSize size,
            ScaleSettings settings,
            InstantSource clock,
            RandomGenerator random) {
        this.cluster = cluster;
        this.size = size;
        this.settings = settings;
        this.clock = clock;
        this.random = random;
    }

    ScaleSettings.ClusterSize size() {
        return size;
    }

    void createTenants() throws IOException, InterruptedException {
        cluster.placement().awaitSettledIfPartial();
        cluster.shards().spreadLeaders();
        for (var tenant = 0; tenant < settings.tenants(); tenant++) {
            tenants.add(
                    cluster.shards().createTenant(ScaleSettings.tenantName(tenant), settings.shardOf(tenant, size)));
        }
    }

    void applyQuota() throws IOException {
        for (var node : cluster.nodes()) {
            quotas.add(cluster.limitProcessors(node, settings.cpu(), QUOTA_PERIOD));
        }
    }

    /** Runs one round. Metrics are scraped outside of it, because a scrape would use up quota. */
    ScaleMeasurement measure(ScaleSettings.Sends sends, Duration time) throws Exception {
        cluster.shards().spreadLeaders();
        var leaders = cluster.shards().evenLeaders();
        var termsBefore = cluster.shards().terms();
        var entriesBefore = entries(leaders);
        var load = new RoundContext(
                settings.round(sends, time), DelayGenerator.none(), NanoClock.SYSTEM, clock, random.nextInt());
        var samples = new ArrayList<CpuSample>();
        var targets = IntStream.range(0, settings.queues())
                .mapToObj(queue -> targetOf(queue, leaders))
                .toList();
        var result = new BenchRound(targets.get(0), 1, load, new ServerProbe(List.of(), List.of(), false), line -> {})
                .observedBy(() -> samples.add(CpuSample.take(cluster.nodes(), quotas)))
                .run(new PerQueueWorkers(targets.stream()
                        .map(target -> new JmsWorkerFactory(target, load))
                        .toList()));
        var figures = result.figures().get(0);
        return new ScaleMeasurement(
                Math.min(figures.sendsPerSecond(), figures.receivesPerSecond()),
                result.confirmed() / Math.max(1, entries(leaders) - entriesBefore),
                samples.get(1).since(samples.get(0)),
                !cluster.shards().terms().equals(termsBefore),
                BenchCommand.describeFailures(result));
    }

    /** Returns the number of entries in the Raft logs of all shards, given a node that has each of them. */
    private static double entries(List<LocalNode> leaders) throws IOException {
        var entries = 0.0;
        for (var shard = 0; shard < leaders.size(); shard++) {
            entries += leaders.get(shard).metrics().ofShard(shard).sum("quorummq_raft_entries_total{");
        }
        return entries;
    }

    private BenchTarget targetOf(int queue, List<LocalNode> leaders) {
        var nodes = cluster.nodes();
        var node = nodes.get(settings.nodeOf(
                queue, size, leaders.stream().map(nodes::indexOf).toList()));
        var uri = settings.protocol() == BenchTarget.Protocol.AMQP
                ? "amqp://" + node.at(Port.AMQP)
                : "tcp://" + node.at(Port.CORE);
        return new BenchTarget(
                node.label(), settings.protocol(), uri, Optional.of(tenants.get(settings.tenantOf(queue))));
    }

    /** Connects each worker with the login and through the node that belong to its queue. */
    private record PerQueueWorkers(List<JmsWorkerFactory> queues) implements BenchWorkerFactory {
        @Override
        public void prepare() {
            queues.forEach(JmsWorkerFactory::prepare);
        }

        @Override
        public BenchWorker producer(int index) throws JMSException {
            return queues.get(index % queues.size()).producer(index);
        }

        @Override
        public BenchWorker consumer(int index) throws JMSException {
            return queues.get(index % queues.size()).consumer(index);
        }

        @Override
        public String describeUnconsumed() {
            return queues.get(0).describeUnconsumed();
        }

        @Override
        public void close() {
            queues.forEach(JmsWorkerFactory::close);
        }
    }
}
