/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.config.Port;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.thread.Poller;
import io.quorummq.core.thread.Threads;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.localcluster.LocalSites;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Measures the lag of a standby site and the primary's CPU time per message. The standby's processes are suspended for
 * the measurements without it, so both kinds run on the same warm nodes.
 */
final class StandbyBenchmark {
    private static final String QUEUE = "standby-bench";
    private static final int PRODUCERS = 8;
    private static final int MESSAGE_BYTES = 1024;
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);

    /** Is no multiple of the period at which a standby reads. */
    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(130);

    private final Settings settings;
    private final InstantSource clock;
    private final Consumer<String> progress;
    private final AtomicLong received = new AtomicLong();

    record Settings(
            int rate,
            Duration roundTrip,
            Duration length,
            Duration warmUp,
            int rounds,
            LocalClusterOptions.Template clusters) {}

    StandbyBenchmark(Settings settings, InstantSource clock, Consumer<String> progress) {
        this.settings = settings;
        this.clock = clock;
        this.progress = progress;
    }

    StandbyReport run() throws Exception {
        progress.accept("starting both sites");
        var threads = Threads.cached("standby-bench");
        try (var cluster = settings.clusters()
                        .start(
                                LocalSites.withRoom(settings.clusters().settings()),
                                LocalCluster::disableAutomaticSplits);
                var sites = new LocalSites(cluster, clock);
                var connection = connect(cluster)) {
            sites.delayLink(settings.roundTrip());
            sites.startAll();
            sites.awaitInSync(WAIT_MAX);
            var load = startLoad(connection, threads);
            progress.accept("warming up");
            Poller.SYSTEM.sleep(settings.warmUp());
            var rounds = new ArrayList<StandbyReport.Round>();
            for (var round = 1; round <= settings.rounds(); round++) {
                progress.accept("round " + round);
                rounds.add(round(sites));
                if (load.isDone()) {
                    load.join();
                }
            }
            return new StandbyReport(rounds);
        } finally {
            threads.shutdownNow();
        }
    }

    private static Connection connect(LocalCluster cluster) throws JMSException, InterruptedException {
        var login = cluster.access().credential();
        return new JmsConnectionFactory(
                        "amqp://" + cluster.awaitLeader(WAIT_MAX).at(Port.AMQP))
                .createConnection(login.secretId(), login.secretKey());
    }

    /** Returns a future that fails when a producer does. */
    private CompletableFuture<?> startLoad(Connection connection, ExecutorService threads) throws JMSException {
        var receiving = connection.createSession();
        receiving
                .createConsumer(receiving.createQueue(QUEUE))
                .setMessageListener(message -> received.incrementAndGet());
        connection.start();
        var pauseNanos =
                Duration.ofSeconds(PRODUCERS).dividedBy(settings.rate()).toNanos();
        var begun = System.nanoTime();
        return CompletableFuture.anyOf(IntStream.range(0, PRODUCERS)
                .mapToObj(number -> new FutureExecutor(threads).call(() -> {
                    var session = connection.createSession();
                    var producer = session.createProducer(session.createQueue(QUEUE));
                    var body = "m".repeat(MESSAGE_BYTES);
                    for (var due = begun + number * pauseNanos / PRODUCERS;
                            !threads.isShutdown();
                            due = Math.max(due + pauseNanos, System.nanoTime() - 100 * pauseNanos)) {
                        LockSupport.parkNanos(due - System.nanoTime());
                        producer.send(session.createTextMessage(body));
                    }
                    return true;
                }))
                .toArray(CompletableFuture[]::new));
    }

    private StandbyReport.Round round(LocalSites sites) throws Exception {
        var lags = new LongSummaryStatistics();
        StandbyReport.Cost with;
        try (var control = sites.control(line -> {})) {
            // Only the standby is asked, so the samples cost the primary nothing.
            with = measure(
                    sites,
                    () -> control.surveyThisSite()
                            .forEach(node -> lags.accept(clock.millis()
                                    - node.status().orElseThrow().progress().untilMillis())));
        }
        for (var node : sites.standby()) {
            node.pause();
        }
        var without = measure(sites, () -> {});
        for (var node : sites.standby()) {
            node.resume();
        }
        sites.awaitInSync(WAIT_MAX);
        return new StandbyReport.Round(with, without, Math.round(lags.getAverage()), lags.getMax());
    }

    private StandbyReport.Cost measure(LocalSites sites, Runnable sample) throws IOException, InterruptedException {
        var pids = sites.primary().stream().map(LocalNode::pid).toList();
        var begun = System.nanoTime();
        var messages = -received.get();
        var cpuSeconds = -ProcessUsage.of(pids).cpuSeconds();
        while (Poller.SYSTEM.since(begun).compareTo(settings.length()) < 0) {
            sample.run();
            Poller.SYSTEM.sleep(SAMPLE_PERIOD);
        }
        messages += received.get();
        cpuSeconds += ProcessUsage.of(pids).cpuSeconds();
        return new StandbyReport.Cost(
                messages * 1e9 / (System.nanoTime() - begun), cpuSeconds * 1e6 / Math.max(1, messages));
    }
}
