/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.thread.Poller;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Objects;

/** The program of the chart's rollout pod, which runs a {@link RolloutController}. */
public final class RolloutMain {
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final PrintWriter out = new PrintWriter(System.out, true, UTF_8);
    private String lastLine = "";

    private RolloutMain() {}

    /**
     * Takes the path of the launcher, and the environment variables that the chart sets. The ready file exists while the
     * rollout is complete. The pod's readiness probe tests for it, so Helm waits for that.
     */
    public static void main(String[] arguments) throws IOException, GeneralSecurityException, InterruptedException {
        var controller = new RolloutMain().controller(arguments[0]);
        var readyFile = Path.of(variable("READY_FILE"));
        while (true) {
            if (controller.reconcile()) {
                Files.write(readyFile, new byte[0]);
            } else {
                Files.deleteIfExists(readyFile);
            }
            Poller.SYSTEM.sleep(PAUSE);
        }
    }

    private RolloutController controller(String launcher) throws IOException, GeneralSecurityException {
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
        var workload = new StatefulSetWorkload(api, names);
        var rollout = new Rollout(target, workload, new CommandLineMembership(launcher), this::log);
        return new RolloutController(rollout, workload, this::log);
    }

    private static String variable(String name) {
        return Objects.requireNonNull(System.getenv(name), "the environment variable " + name + " is not set");
    }

    private void log(String line) {
        if (!line.equals(lastLine)) {
            out.println(line);
        }
        lastLine = line;
    }
}
