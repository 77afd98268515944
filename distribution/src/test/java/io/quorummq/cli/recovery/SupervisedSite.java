/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.Runbook;
import io.quorummq.cli.ShardedCluster;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.node.Node;
import io.quorummq.node.NodeSupervisor;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs the nodes of a site in this process and changes their roles, as {@code quorummq run} does. */
final class SupervisedSite implements AutoCloseable {

    private final ShardedCluster cluster;
    private final Map<String, Runner> running = new ConcurrentHashMap<>();

    private volatile boolean failsAsPrimary;

    private record Runner(CountDownLatch stop, CompletableFuture<Void> end) {}

    SupervisedSite(ShardedCluster cluster) {
        this.cluster = cluster;
    }

    static SupervisedSite started(Path directory, int nodes) throws IOException {
        var site = new SupervisedSite(new ShardedCluster(directory, nodes, 1));
        IntStream.rangeClosed(1, nodes).forEach(number -> site.start("n" + number));
        site.awaitSuccess("queue", "list");
        return site;
    }

    /** Creates a standby site for this one, without starting it. */
    SupervisedSite createStandby(Path directory, int nodes) throws IOException {
        var standby = ShardedCluster.planned(directory, nodes);
        var offset = standby.port("n1", Port.RAFT) - cluster.port("n1", Port.RAFT);
        var replacements = Map.of(
                "--node s1=10.0.1.1 --node s2=10.0.1.2 --node s3=10.0.1.3",
                "--nodes " + nodes + " --port-offset " + offset,
                "/srv/standby",
                directory.toString(),
                "/srv/queue/n1",
                cluster.home("n1").directory().toString());
        assertThat(new Runbook(directory, replacements).run("standby.md", "Creating a standby", 0))
                .contains("Start the standby");
        return new SupervisedSite(standby);
    }

    ShardedCluster cluster() {
        return cluster;
    }

    void start(String... labels) {
        for (var label : labels) {
            var stop = new CountDownLatch(1);
            running.put(
                    label,
                    new Runner(
                            stop,
                            CompletableFuture.runAsync(
                                    () -> supervise(cluster.home(label), stop), task -> new Thread(task).start())));
        }
    }

    /** Makes the nodes exit when they are promoted, for a reason that no check can foresee. */
    void failAsPrimary(boolean fails) {
        failsAsPrimary = fails;
    }

    private void supervise(InstanceDirectory home, CountDownLatch stop) {
        while (stop.getCount() > 0) {
            try (var role = new NodeSupervisor(
                    home,
                    InstantSource.system(),
                    new SecureRandom(),
                    () -> new Node(home, InstantSource.system(), new SecureRandom()))) {
                if (failsAsPrimary && role.node().isPresent()) {
                    return;
                }
                role.node().ifPresent(Node::start);
                await().forever()
                        .pollInterval(Duration.ofMillis(50))
                        .dontCatchUncaughtExceptions()
                        .until(() -> stop.getCount() == 0 || role.isRoleOver());
            }
        }
    }

    void stop(String... labels) {
        var stopped = Stream.of(labels).map(running::remove).toList();
        stopped.forEach(runner -> runner.stop().countDown());
        stopped.forEach(runner -> runner.end().join());
    }

    /** Runs a command on n1, which must succeed, and returns its output. */
    String command(String... words) {
        var result = cluster.commandOn("n1", words);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    /** Runs a command on n1, which must fail, and returns its output. */
    String failure(String... words) {
        var result = cluster.commandOn("n1", words);
        assertThat(result.exitCode()).as(result.output()).isOne();
        return result.output();
    }

    /** Repeats a command on n1 until it succeeds, and returns its output. */
    String awaitSuccess(String... words) {
        return await().atMost(ShardedCluster.PATIENCE)
                .until(() -> cluster.commandOn("n1", words), result -> result.exitCode() == 0)
                .output();
    }

    /** Repeats a command on n1 until its output has the text. */
    void awaitOutput(String text, String... words) {
        await().atMost(ShardedCluster.PATIENCE)
                .until(() -> cluster.commandOn("n1", words).output(), output -> output.contains(text));
    }

    @Override
    public void close() {
        stop(running.keySet().toArray(String[]::new));
    }
}
