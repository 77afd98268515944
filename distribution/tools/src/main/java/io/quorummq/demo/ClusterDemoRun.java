/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.demo;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.localcluster.ChildCluster;
import io.quorummq.localcluster.ChildSettings;
import io.quorummq.localcluster.Launcher;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The three-node demo. It starts a cluster of real processes, runs the single-node demo against it, kills the leader,
 * and finally deletes all files.
 */
public final class ClusterDemoRun {
    /**
     * How long to wait without progress. A node normally takes seconds for each startup stage, but can take a minute or
     * two when other processes compete for the CPU.
     */
    static final Duration STILL_MAX = Duration.ofMinutes(5);

    private final PrintWriter out;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final SecureRandom random;

    /** Creates a demo that prints its progress to the given writer. */
    public ClusterDemoRun(PrintWriter out, InstantSource clock, LongSupplier nanoTime, SecureRandom random) {
        this.out = out;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.random = random;
    }

    /**
     * Runs the demo and throws an exception at the first step that fails.
     *
     * @param isLogShown whether the nodes' logs are written to stderr
     */
    public void run(boolean isLogShown) throws Exception {
        var begun = nanoTime.getAsLong();
        var steps = new DemoStepRunner(out, nanoTime);
        var settings = new ChildSettings(
                InstallationDirectory.ofThisProcess(),
                Launcher.SCRIPT,
                Files.createTempDirectory("quorummq-demo-"),
                System.getenv().getOrDefault("QUORUMMQ_JAVA_OPTS", ""),
                Map.of(HttpReceiver.ALLOWED, HttpReceiver.HOST),
                isLogShown);
        steps.title("Start three nodes");
        var cluster = steps.step(
                "quorummq create --nodes 3, in " + settings.directory() + ", on free ports of this machine",
                () -> ChildCluster.create(settings, random, nanoTime));
        try (cluster) {
            var leader = steps.step("three processes start and form a cluster", cluster::stages, () -> {
                // Keep the warm-up short, because the machine has three nodes to start and a user is waiting.
                cluster.setWarmUps(1);
                cluster.startAll();
                cluster.awaitStarted(STILL_MAX);
                return cluster.awaitLeader(STILL_MAX);
            });
            var follower =
                    (cluster.nodes().indexOf(leader) + 1) % cluster.nodes().size();
            var access = cluster.access().beginningWith(follower);
            steps.print(leader.label() + " is the leader; all clients connect only to the follower "
                    + cluster.nodes().get(follower).label());
            new FeatureDemo(access, steps, clock, nanoTime, random).run();
            new FailoverDemo(cluster, steps, clock, nanoTime, random).run(leader, access);
            steps.step("the nodes stop and their files are deleted", () -> {
                cluster.close();
                return true;
            });
        }
        var took = Duration.ofNanos(nanoTime.getAsLong() - begun);
        out.printf("All %d steps passed in %.1f s.%n", steps.done(), took.toMillis() / 1000.0);
    }
}
