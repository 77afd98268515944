/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** The messages that a benchmark stores in the queues of one tenant of its own cluster. */
final class BenchBacklog {
    private static final int PRODUCERS = 4;
    private static final int OUTSTANDING = 256;
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);
    private static final Duration QUIET = Duration.ofMinutes(1);

    private final LocalCluster cluster;
    private final Credential tenant;
    private final List<String> queues;
    private final int messageBytes;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final Consumer<String> progress;

    BenchBacklog(
            LocalCluster cluster,
            Credential tenant,
            int queues,
            int messageBytes,
            InstantSource clock,
            RandomGenerator random,
            Consumer<String> progress) {
        this.cluster = cluster;
        this.tenant = tenant;
        this.queues =
                IntStream.range(0, queues).mapToObj(queue -> "backlog-" + queue).toList();
        this.messageBytes = messageBytes;
        this.clock = clock;
        this.random = random;
        this.progress = progress;
    }

    /** Adds messages as fast as possible. Fails unless all of them are confirmed. */
    void fill(long messages) throws Exception {
        send(messages, Math.min(PRODUCERS, queues.size()), OUTSTANDING);
        cluster.awaitHealthy(WAIT_MAX);
    }

    private RoundResult send(long messages, int producers, int outstanding) throws Exception {
        var run = random.nextInt();
        var load = new RoundContext(
                new BenchSettings(
                        BenchSettings.Mode.FILL,
                        producers,
                        0,
                        queues.stream().map(tenant.tenant()::addressOf).toList(),
                        messageBytes,
                        outstanding,
                        OptionalDouble.empty(),
                        OptionalLong.of(messages),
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
                run);
        var target = new BenchTarget(
                "backlog",
                BenchTarget.Protocol.AMQP,
                "amqp://" + cluster.awaitLeader(WAIT_MAX).at(Port.AMQP),
                Optional.of(tenant));
        var result = new BenchRound(target, 1, load, new ServerProbe(List.of(), List.of(), false), progress)
                .run(new JmsWorkerFactory(target, load));
        if (!result.isClean() || result.confirmed() != messages) {
            throw new IOException("failed to build the backlog after %d of %d messages: %s"
                    .formatted(result.confirmed(), messages, BenchCommand.describeFailures(result)));
        }
        return result;
    }

    /** Returns the number of visible messages in all queues, as the leader reports it. */
    long count() throws Exception {
        return countByQueue().values().stream().mapToLong(Long::longValue).sum();
    }

    private Map<String, Long> countByQueue() throws Exception {
        var counts = new LinkedHashMap<String, Long>();
        try (var cmq = cluster.cmq(cluster.awaitLeader(WAIT_MAX), tenant)) {
            for (var queue : queues) {
                counts.put(queue, cmq.queueAttributes(queue).get().activeMessages());
            }
        }
        return counts;
    }
}
