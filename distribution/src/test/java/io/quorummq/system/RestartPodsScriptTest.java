/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.localcluster.NodeCommandResult;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the update script of the Kubernetes manifests against a simulated {@code kubectl}. Time passes only while the
 * script sleeps. The simulation enforces no disruption budget, so the script itself must preserve the majority.
 */
final class RestartPodsScriptTest {
    private static final Path KUBERNETES = Path.of("src/dist/kubernetes").toAbsolutePath();

    /** An evicted pod keeps its ID for one tick, during which it still responds, and is ready after four. */
    private static final String KUBECTL = """
            read -r now <now
            [ "$1 $2" = '--namespace mq' ] || exit 1
            shift 4
            case $1 in
                exec)
                    if [ "$7" = leader ]; then [ -e "$2.leader" ]; exit; fi
                    read -r since <"$2.ready"; [ "$now" -ge "$since" ] || [ -e "$2.evicted-at-$now" ] ;;
                get)
                    if [ "$2" = statefulset ]; then ls ./*.ready | grep -c ready
                    elif [ -e "$3.evicted" ] && [ ! -e "$3.evicted-at-$now" ]; then echo new; else echo old; fi ;;
                create)
                    cat >/dev/null
                    if [ -e error ]; then cat error >&2; rm error; exit 1; fi
                    pod=${3%/eviction}
                    pod=${pod##*/}
                    for other in *.ready; do
                        read -r since <"$other"
                        [ "$other" = "$pod.ready" ] || [ "$now" -ge "$since" ] || echo 'majority lost' >>evictions
                    done
                    echo "$pod" >>evictions
                    touch "$pod.evicted" "$pod.evicted-at-$now"
                    echo $((now + 4)) >"$pod.ready" ;;
                *) exit 1 ;;
            esac
            """;

    /** Ends the script with the exit code 99 after twenty ticks. */
    private static final String SLEEP = """
            read -r now <now
            echo $((now + 1)) >now
            [ "$now" -lt 20 ] || exit 99
            """;

    private static final int STILL_WAITING = 99;
    private static final int NEVER = 1000;

    @TempDir
    Path directory;

    @BeforeEach
    void startHealthyPods() throws IOException {
        program("kubectl", KUBECTL);
        program("sleep", SLEEP);
        Files.writeString(directory.resolve("now"), "0\n");
        Files.createFile(directory.resolve("evictions"));
        for (var pod : List.of("quorummq-0", "quorummq-1", "quorummq-2")) {
            readyAt(pod, 0);
        }
    }

    @Test
    void kubernetesItselfRestartsNoPodForAnUpdate() throws IOException {
        assertThat(YamlValue.documents(Files.readString(KUBERNETES.resolve("quorummq.yaml"))))
                .filteredOn(document -> document.text("kind").equals("StatefulSet"))
                .extracting(set -> set.text("spec.updateStrategy.type"))
                .containsExactly("OnDelete");
    }

    @Test
    void eachPodIsStoppedOnlyAfterThePreviousOneHasCaughtUp() throws Exception {
        assertThat(run("mq").exitCode()).isZero();

        assertThat(evictions()).containsExactly("quorummq-2", "quorummq-1", "quorummq-0");
    }

    @Test
    void leaderIsRestartedLast() throws Exception {
        Files.createFile(directory.resolve("quorummq-2.leader"));

        assertThat(run("mq").exitCode()).isZero();

        assertThat(evictions()).containsExactly("quorummq-1", "quorummq-0", "quorummq-2");
    }

    @Test
    void addedPodIsRestartedAndWaitedFor() throws Exception {
        readyAt("quorummq-3", 2);

        assertThat(run("mq", "quorummq-1").out()).contains("Waiting for quorummq-3 to be ready");
        assertThat(run("mq", "quorummq-3").exitCode()).isZero();

        assertThat(evictions()).containsExactly("quorummq-1", "quorummq-3");
    }

    @Test
    void podThatIsDownIsRestartedFirst() throws Exception {
        readyAt("quorummq-0", NEVER);

        assertThat(run("mq").exitCode()).isZero();

        assertThat(evictions()).containsExactly("quorummq-0", "quorummq-2", "quorummq-1");
    }

    @Test
    void noPodIsStoppedWhileAnotherIsDown() throws Exception {
        readyAt("quorummq-0", NEVER);

        var outcome = run("mq", "quorummq-2");

        assertThat(outcome.exitCode()).isEqualTo(STILL_WAITING);
        assertThat(outcome.out()).containsOnlyOnce("Waiting for quorummq-0 to be ready");
        assertThat(evictions()).isEmpty();
    }

    @Test
    void evictionIsRepeatedOnlyIfTheBudgetRejectedIt() throws Exception {
        Files.writeString(directory.resolve("error"), "Forbidden");
        var forbidden = run("mq", "quorummq-1");
        Files.writeString(directory.resolve("error"), "it would violate the pod's disruption budget");
        var delayed = run("mq", "quorummq-1");

        assertThat(forbidden.exitCode()).isEqualTo(1);
        assertThat(forbidden.err()).contains("failed to evict quorummq-1: Forbidden");
        assertThat(delayed.exitCode()).isZero();
        assertThat(evictions()).containsExactly("quorummq-1");
    }

    @Test
    void unknownPodIsRejectedBeforeAnyRestart() throws Exception {
        assertThat(run("mq", "quorummq-1", "quorummq-3").exitCode()).isEqualTo(2);

        assertThat(evictions()).isEmpty();
    }

    private void program(String name, String text) throws IOException {
        var file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private void readyAt(String pod, int tick) throws IOException {
        Files.writeString(directory.resolve(pod + ".ready"), tick + "\n");
    }

    private NodeCommandResult run(String... arguments) throws Exception {
        var script = new ProcessBuilder("sh", KUBERNETES.resolve("restart-pods").toString());
        script.command().addAll(List.of(arguments));
        script.environment().merge("PATH", directory.toString(), (old, own) -> own + File.pathSeparator + old);
        return DistributionLauncher.run(script.directory(directory.toFile()), directory, Duration.ofMinutes(2));
    }

    private List<String> evictions() throws IOException {
        return Files.readAllLines(directory.resolve("evictions"));
    }
}
