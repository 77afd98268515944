/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.core.thread.Poller;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.probe.DirectorySize;
import io.quorummq.probe.JavaHeap;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** Fills one queue of a single node in steps, and measures at each step what must not grow with the backlog. */
final class BacklogBenchmark {
    static final long FIRST_STEP = 10_000;

    private static final int TIMED_SENDS = 1000;
    private static final Duration WAIT_MAX = Duration.ofMinutes(30);
    private static final Duration POLL = Duration.ofMillis(100);

    private final Settings settings;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final Consumer<String> progress;

    BacklogBenchmark(Settings settings, InstantSource clock, RandomGenerator random, Consumer<String> progress) {
        this.settings = settings;
        this.clock = clock;
        this.random = random;
        this.progress = progress;
    }

    BacklogReport run() throws Exception {
        progress.accept("starting a node");
        try (var cluster = settings.clusters().start(1, 1, Map.of())) {
            try {
                return fillAndDrain(cluster);
            } catch (Exception e) {
                // The node's log is deleted with the cluster, and may hold the cause, such as a lack of memory.
                progress.accept(cluster.recentOutput());
                throw e;
            }
        }
    }

    private BacklogReport fillAndDrain(LocalCluster cluster) throws Exception {
        var login = cluster.access().credential();
        var backlog = new BenchBacklog(cluster, login, 1, settings.messageBytes(), clock, random, progress);
        var steps = new ArrayList<BacklogReport.Step>();
        var stored = 0L;
        for (long messages : settings.steps()) {
            backlog.fillInTransactions(messages - stored - TIMED_SENDS);
            stored = messages;
            var step = measure(cluster, backlog, messages);
            steps.add(step);
            progress.accept(BacklogReport.HEADER);
            progress.accept(step.row());
        }
        var begun = System.nanoTime();
        var balance = backlog.drainInTransactions();
        return new BacklogReport(steps, since(begun), balance);
    }

    /** Completes the step with the timed sends, and then kills and restarts the node. */
    private BacklogReport.Step measure(LocalCluster cluster, BenchBacklog backlog, long messages) throws Exception {
        var node = cluster.nodes().get(0);
        var latency = backlog.sendOneByOne(TIMED_SENDS);
        var heapBytes = new JavaHeap(node.pid()).liveBytes();
        progress.accept("killing and restarting the node");
        node.kill();
        var diskBytes = DirectorySize.of(node.data());

        var begun = System.nanoTime();
        node.start();
        cluster.awaitHealthy(WAIT_MAX);
        var restart = since(begun);

        begun = System.nanoTime();
        awaitCount(backlog, messages);
        var count = since(begun);

        begun = System.nanoTime();
        backlog.browse();
        var browse = since(begun);

        return new BacklogReport.Step(
                messages,
                diskBytes,
                heapBytes,
                new JavaHeap(node.pid()).liveBytes(),
                latency.getValueAtPercentile(50),
                latency.getValueAtPercentile(99),
                restart,
                count,
                browse);
    }

    /** The broker recounts paged messages in the background after a start. */
    private static void awaitCount(BenchBacklog backlog, long messages) throws Exception {
        long count = Poller.SYSTEM.poll(WAIT_MAX, POLL, backlog::count, counted -> counted == messages);
        if (count != messages) {
            throw new IOException("%d s after its restart, the node counts %d messages, but %d were confirmed"
                    .formatted(WAIT_MAX.toSeconds(), count, messages));
        }
    }

    private static Duration since(long begun) {
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    /** The final size of the backlog and the settings of the node. */
    record Settings(long messages, int messageBytes, LocalClusterOptions.Template clusters) {
        /** Returns the sizes to measure: the powers of ten up to half of the final size, and the final size. */
        List<Long> steps() {
            var powers = LongStream.iterate(FIRST_STEP, size -> size <= messages / 2, size -> size * 10);
            return LongStream.concat(powers, LongStream.of(messages)).boxed().toList();
        }
    }
}
