/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.demo;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.credential.Credential;
import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.node.Node;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;

/**
 * The single-node demo. It starts a temporary node in this process, runs all steps against it, and finally deletes all
 * files.
 */
public final class DemoRun {
    private final PrintWriter out;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final SecureRandom random;

    /** Creates a demo that prints its progress to the given writer. */
    public DemoRun(PrintWriter out, InstantSource clock, LongSupplier nanoTime, SecureRandom random) {
        this.out = out;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.random = random;
    }

    /**
     * Runs the demo and throws an exception at the first step that fails.
     *
     * @param beforeLogging receives the node's instance directory before anything is logged
     */
    public void run(Consumer<InstanceDirectory> beforeLogging) throws Exception {
        var begun = nanoTime.getAsLong();
        var steps = new DemoStepRunner(out, nanoTime);
        var temporary = TemporaryNode.create(random, beforeLogging);
        var interrupted = new Thread(() -> closeQuietly(temporary), "demo-interrupted");
        Runtime.getRuntime().addShutdownHook(interrupted);
        try (temporary) {
            steps.title("Start a node");
            var node = steps.step(
                    "a node starts in " + temporary.directory() + ", on free ports of this machine",
                    () -> temporary.start(clock, random));
            steps.print(
                    "CMQ HTTP at " + node.cmqEndpoints().get(0) + ", health and metrics at " + node.adminEndpoint());
            new FeatureDemo(access(node, temporary.credential()), steps, clock, nanoTime, random).run();
            steps.step("the node stops and its files are deleted", () -> {
                LogManager.shutdown();
                temporary.close();
                return true;
            });
        }
        Runtime.getRuntime().removeShutdownHook(interrupted);
        var took = Duration.ofNanos(nanoTime.getAsLong() - begun);
        out.printf("All %d steps passed in %.1f s.%n", steps.done(), took.toMillis() / 1000.0);
    }

    private static ClusterEndpoints access(Node node, Credential credential) {
        return new ClusterEndpoints(
                List.of(node.cmqEndpoints().get(0)),
                acceptorEndpoints(node, "core"),
                acceptorEndpoints(node, "amqp"),
                credential);
    }

    private static List<String> acceptorEndpoints(Node node, String acceptor) {
        return node.acceptors().stream()
                .filter(found -> found.name().equals(acceptor))
                .map(found -> found.host() + ":" + found.port())
                .toList();
    }

    private void closeQuietly(TemporaryNode temporary) {
        try {
            temporary.close();
        } catch (IOException e) {
            out.println("Failed to delete " + temporary.directory() + ": " + e);
        }
    }
}
