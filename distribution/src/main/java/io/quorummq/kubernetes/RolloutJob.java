/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.thread.Poller;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Objects;

/** The program of the rollout Job. It repeats the steps of a {@link Rollout} until it is complete, however long that takes. */
public final class RolloutJob {
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** Helm does not delete the Job of a failed upgrade. A new Job waits as long for its StatefulSet to be updated. */
    private static final int SUPERSEDED_STEPS_MAX = 60;

    private final PrintWriter out = new PrintWriter(System.out, true, UTF_8);
    private String lastLine = "";
    private int supersededSteps;

    private RolloutJob() {}

    /** Takes the path of the launcher, and the environment variables that the chart sets. */
    public static void main(String[] arguments) throws IOException, GeneralSecurityException, InterruptedException {
        var name = variable("STATEFUL_SET");
        var target = new Rollout.Target(
                name, Integer.parseInt(variable("REPLICAS")), Integer.parseInt(variable("PARTITION")));
        var api = new KubernetesApi(variable("KUBERNETES_SERVICE_HOST"), variable("KUBERNETES_SERVICE_PORT"));
        var names = new StatefulSetWorkload.Names(
                variable("RELEASE"),
                name,
                variable("ROLLOUT"),
                variable("CLUSTER_ID"),
                System.getenv().getOrDefault("ZONE_LABEL", ""));
        var job = new RolloutJob();
        var rollout = new Rollout(
                target, new StatefulSetWorkload(api, names), new CommandLineMembership(arguments[0]), job::log);
        while (!job.step(rollout)) {
            Poller.SYSTEM.sleep(PAUSE);
        }
    }

    private static String variable(String name) {
        return Objects.requireNonNull(System.getenv(name), "the environment variable " + name + " is not set");
    }

    private boolean step(Rollout rollout) throws InterruptedException {
        try {
            var isComplete = rollout.step();
            supersededSteps = 0;
            return isComplete;
        } catch (Workload.SupersededException e) {
            var isOver = ++supersededSteps >= SUPERSEDED_STEPS_MAX;
            log((isOver ? "Ending, because " : "Will retry: ") + e.getMessage());
            return isOver;
        } catch (IOException e) {
            log("Will retry: " + Objects.toString(e.getMessage(), e.toString()));
            return false;
        }
    }

    private void log(String line) {
        if (!line.equals(lastLine)) {
            out.println(line);
        }
        lastLine = line;
    }
}
