/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the image as the manual says. */
@LongGroup.Packages
final class ContainerIT {
    private static final String PORTS = " -p 127.0.0.1:8080:8080 -p 127.0.0.1:9090:9090 ";
    private static final Pattern COMMANDS = Pattern.compile("```sh\n(.*?)\n```", Pattern.DOTALL);

    @AutoClose
    private static Sandbox machine;

    @BeforeAll
    static void buildImage(@TempDir Path scratch) throws Exception {
        machine = Sandbox.boot(scratch);
        machine.unpackTarball();
        ContainerImage.build(machine);
    }

    @AfterEach
    void removeContainers() throws Exception {
        machine.run("docker rm --all --force --time 0; docker volume rm --all");
    }

    @Test
    void manualLeadsToARestrictedUserAndEndsTheTrialWithItsMessages() throws Exception {
        var steps = commandsOfTheManual();
        var key = machine.run("{ " + steps.get(0) + "; } >/dev/null; echo $QUORUMMQ_SECRET_KEY");
        awaitHealthy();

        assertThat(machine.run(steps.get(1))).contains("\"body\":\"hello\"", "\"status\":403");
        assertThat(logInToConsole("admin", key, "127.0.0.1:9090")).isEqualTo("200");
        assertThat(logInToConsole("admin", key, "rebound.example:9090")).isEqualTo("403");
        assertThat(statusOf("http://127.0.0.1:8080/api/v1/queues")).isEqualTo("401");
        assertThat(machine.attempt("docker exec quorummq quorummq check --production")
                        .out())
                .contains("QUORUMMQ_TRIAL is true");

        machine.run(
                "docker exec quorummq quorummq queue create later; docker exec quorummq quorummq send later kept; docker stop quorummq");
        assertThat(machine.run("docker inspect -f '{{.State.ExitCode}}' quorummq; docker rm quorummq"))
                .startsWith("0\n");
        machine.run("docker run -d --name quorummq -v quorummq:/var/lib/quorummq" + PORTS + ContainerImage.NAME);
        awaitHealthy();

        assertThat(machine.run("docker exec quorummq quorummq receive later")).isEqualTo("kept");
        assertThat(statusOf("http://127.0.0.1:8080/api/v1/queues")).isEqualTo("403");
        assertThat(statusOf("http://127.0.0.1:9090/console/")).isEqualTo("403");
    }

    @Test
    void composeClientSendsAndALeaderKillLosesNothing() throws Exception {
        var steps = commandsOfTheManual();
        // The reader's shell still has the variables of the first step, and its container is still running.
        var exported = "export QUORUMMQ_SECRET_ID=admin QUORUMMQ_SECRET_KEY=keyOfTheFirstStep; ";
        machine.run("docker create --name quorummq " + ContainerImage.NAME);

        machine.run(exported + steps.get(2));
        assertThat(machine.run("docker compose run --rm -T client receive orders --delete"))
                .isEqualTo("hello");

        // A send that is repeated after the failover can be stored twice, for which bench exits with 1.
        var bench = machine.run(exported + steps.get(3) + " || true");
        assertThat(bench)
                .as("%s%n%s", bench, machine.run("docker compose logs --tail 100"))
                .containsPattern("[0-9,]{3,} confirmed, 0 missing")
                .doesNotContain("producer:");
        assertThat(machine.run("docker compose ps --services --status running").lines())
                .hasSize(2);

        machine.run("docker compose down; docker compose up -d --wait");
        assertThat(machine.run("docker compose exec -T n1 quorummq queue list")).contains("quorummq-bench");
        machine.run("docker compose kill n1");
        machine.eventually("docker compose run --rm -T client status | grep 'leader n[23]'", "/run/podman.log");
        machine.run(exported + "docker compose run --rm -T client send orders again --endpoint http://n2:8080");
        machine.run("docker compose down -v -t 0");
    }

    @Test
    void leaderIsReplacedWhileDnsHangs() throws Exception {
        machine.run("docker compose up -d --wait; docker compose run --rm client queue create orders");
        var leader =
                machine.run("docker compose run --rm -T client status | sed -n 's/^shard 0: leader \\(n.\\).*/\\1/p'");
        var dns = "$(cat /run/containers/networks/aardvark-dns/aardvark.pid)";

        machine.run("kill -STOP " + dns);
        try {
            // This lookup gives up long after the nodes' cached answers have expired.
            assertThat(machine.attempt("docker compose exec -T n1 getent hosts n2")
                            .isSuccess())
                    .isFalse();
            machine.run("docker compose kill " + leader);

            var survivors = machine.run("docker compose ps --services --status running")
                    .lines()
                    .toList();
            assertThat(survivors).hasSize(2);
            for (var node : survivors) {
                machine.eventually("docker compose exec -T " + node + " quorummq send orders hello", "/run/podman.log");
            }
        } finally {
            machine.run("kill -CONT " + dns + "; docker compose down -v -t 0");
        }
    }

    @Test
    void anyUserRunsOnAReadOnlyRootWithinAMemoryLimit() throws Exception {
        // Podman would give a named volume to the user, whereas Docker copies the permissions of the image's directory.
        var mode = machine.run("docker run --rm --entrypoint stat " + ContainerImage.NAME + " -c %a /var/lib/quorummq");
        machine.run("install -d -o 10001 -g 10001 -m " + mode + " /run/volume");
        var credential = "QUORUMMQ_SECRET_ID=admin QUORUMMQ_SECRET_KEY=never-for-the-log ";
        machine.run(credential + "docker run -d --name quorummq --user 1000650000:0 --read-only --memory 512m"
                + " -e QUORUMMQ_SECRET_ID -e QUORUMMQ_SECRET_KEY -v /run/volume:/var/lib/quorummq" + PORTS
                + ContainerImage.NAME);
        awaitHealthy();

        machine.run(
                "docker exec quorummq quorummq queue create orders; docker exec quorummq quorummq send orders hello");
        assertThat(machine.run("docker exec quorummq quorummq receive orders")).isEqualTo("hello");
        assertThat(machine.run("docker logs quorummq 2>&1"))
                .contains("ready in")
                .doesNotContain("never-for-the-log", "Signature=");
        var address = machine.run("docker inspect -f '{{.NetworkSettings.IPAddress}}' quorummq");
        assertThat(machine.attempt(credential + "bin/quorummq queue list --endpoint " + address + ":8080")
                        .err())
                .contains("Without TLS");
    }

    @Test
    void podOfThePlainManifestsDoesNotStartAsSeparateBroker() throws Exception {
        var outcome = machine.attempt("docker run -e QUORUMMQ_NODE=quorummq-3 " + ContainerImage.NAME);

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("QUORUMMQ_NODE is quorummq-3");
    }

    private static List<String> commandsOfTheManual() throws Exception {
        var steps = COMMANDS.matcher(Files.readString(Path.of("../docs/deployment/containers.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(steps).hasSize(4);
        return steps;
    }

    private static void awaitHealthy() {
        machine.eventually("docker healthcheck run quorummq || { docker logs quorummq; false; }", "/run/podman.log");
    }

    private static String logInToConsole(String user, String key, String host) throws Exception {
        return statusOf(
                "-H 'Host: %s' -H 'Origin: http://%<s' -d user=%s -d key=%s http://127.0.0.1:9090/console/api/LogIn"
                        .formatted(host, user, key));
    }

    private static String statusOf(String request) throws Exception {
        return machine.run("curl -s -o /dev/null -w '%{http_code}' " + request);
    }
}
