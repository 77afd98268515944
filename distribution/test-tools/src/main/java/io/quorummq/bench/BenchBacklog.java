/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** The messages that a benchmark stores in the queues of one tenant of its own cluster. */
final class BenchBacklog {
    private static final int PRODUCERS = 4;
    private static final int OUTSTANDING = 256;

    /** A round keeps one bit for each of its messages, so a larger backlog is sent in several rounds. */
    private static final long ROUND_MESSAGES_MAX = 10_000_000;

    private static final int BROWSED = 100;
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);
    private static final Duration QUIET = Duration.ofMinutes(1);

    private final LocalCluster cluster;
    private final Credential tenant;
    private final List<String> queues;
    private final int messageBytes;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final Consumer<String> progress;
    private final BacklogLedger ledger = new BacklogLedger();
    private final BacklogReceiver receiver;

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
        this.receiver = new BacklogReceiver(tenant, ledger, progress);
    }

    /** Adds messages to all queues with asynchronous sends. Fails unless all of them are confirmed. */
    void fill(long messages) throws Exception {
        for (var left = messages; left > 0; left -= ROUND_MESSAGES_MAX) {
            send(Math.min(left, ROUND_MESSAGES_MAX), Math.min(PRODUCERS, queues.size()), OUTSTANDING);
        }
        cluster.awaitHealthy(WAIT_MAX);
    }

    /** Adds messages to the first queue, about twice as fast as {@link #fill}. */
    void fillInTransactions(long messages) throws Exception {
        transactions().fill(random.nextInt(), messages);
        cluster.awaitHealthy(WAIT_MAX);
    }

    /** Adds messages with blocking sends, and returns their confirm latencies in microseconds. */
    Histogram sendOneByOne(int messages) throws Exception {
        return send(messages, 1, 1).figures().get(0).confirm();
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
        for (var producer = 0; producer < producers; producer++) {
            ledger.sent(run, producer, load.ledger().confirmedOf(producer));
        }
        return result;
    }

    /** Returns the number of visible messages in all queues, as the leader reports it. */
    long count() throws Exception {
        return countByQueue().values().stream().mapToLong(Long::longValue).sum();
    }

    String fullestQueue() throws Exception {
        return Collections.max(countByQueue().entrySet(), Map.Entry.comparingByValue())
                .getKey();
    }

    /** Lists the first messages of the first queue, as the console does. Fails if the page is not full. */
    void browse() throws Exception {
        try (var cmq = cluster.cmq(cluster.awaitLeader(WAIT_MAX), tenant)) {
            var parameters = Map.of("queueName", queues.get(0), "limit", Integer.toString(BROWSED));
            var found = cmq.call("BrowseMessages", parameters).get().objects("msgList");
            if (found.size() != BROWSED) {
                throw new IOException("browsing queue %s returned %d messages instead of %d"
                        .formatted(queues.get(0), found.size(), BROWSED));
            }
        }
    }

    /** See {@link BacklogReceiver#takeOne}. */
    long takeOne(LocalNode through, String queue) throws Exception {
        return receiver.takeOne(through, queue);
    }

    /** Consumes the remaining messages, and compares all that were received with all that were sent. */
    BacklogLedger.Balance drain() throws Exception {
        receiver.drain(cluster.awaitLeader(WAIT_MAX), queues, messageBytes, () -> count() == 0);
        return ledger.balance();
    }

    /** Like {@link #drain}, but first empties the first queue in transactions, which is faster. */
    BacklogLedger.Balance drainInTransactions() throws Exception {
        transactions().drain();
        return drain();
    }

    private BacklogTransactions transactions() throws Exception {
        var uri = "tcp://" + cluster.awaitLeader(WAIT_MAX).at(Port.CORE);
        var target = new BenchTarget("backlog", BenchTarget.Protocol.CORE, uri, Optional.of(tenant));
        return new BacklogTransactions(
                target, tenant.tenant().addressOf(queues.get(0)), messageBytes, ledger, progress);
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
