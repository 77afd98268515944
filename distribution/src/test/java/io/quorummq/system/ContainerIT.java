/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.testing.LongGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the image as the README and the manual say, and as the plain Kubernetes manifests would. */
@LongGroup.Packages
final class ContainerIT {
    private static final String READY = "readinessProbe";
    private static final String HEALTH_CHECK = "/opt/quorummq/bin/health-check";
    private static final String PORTS = " -p 127.0.0.1:8080:8080 -p 127.0.0.1:9090:9090 ";
    private static final Pattern COMMANDS = Pattern.compile("```sh\n(docker .*?)\n```", Pattern.DOTALL);

    @AutoClose
    private static Sandbox machine;

    private SimulatedStatefulSet pods;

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
    void readmeLeadsToARestrictedUserAndALeaderKillWithoutLoss() throws Exception {
        var steps = commandsOf("../README.md");
        assertThat(steps).hasSize(3);

        var key = machine.run("{ " + steps.get(0) + "; } >/dev/null; echo $QUORUMMQ_SECRET_KEY");
        awaitHealthy();
        assertThat(machine.run(steps.get(1))).contains("\"body\":\"hello\"", "\"status\":403");
        assertThat(logInToConsole("admin", key, "127.0.0.1:9090")).isEqualTo("200");
        assertThat(logInToConsole("admin", key, "rebound.example:9090")).isEqualTo("403");
        assertThat(statusOf("http://127.0.0.1:8080/api/v1/queues")).isEqualTo("401");
        assertThat(machine.attempt("docker exec quorummq quorummq check --production")
                        .out())
                .contains("QUORUMMQ_TRIAL is true");

        // The reader's shell still has the variables of the first step.
        var exported = "export QUORUMMQ_SECRET_ID=admin QUORUMMQ_SECRET_KEY=" + key + "; ";
        // A send that is repeated after the failover can be stored twice, for which bench exits with 1.
        assertThat(machine.run(exported + steps.get(2) + " || true"))
                .containsPattern("[0-9,]{3,} confirmed, 0 missing")
                .doesNotContain("producer:");
        assertThat(machine.run("docker compose ps --services --status running").lines())
                .hasSize(2);

        machine.run("docker compose down; docker compose up -d --wait");
        assertThat(machine.run("docker compose exec -T n1 quorummq queue list")).contains("quorummq-bench");
        machine.run("docker compose kill n1");
        machine.eventually("docker compose run --rm -T client status | grep 'leader n[23]'", "/run/podman.log");
        machine.run("docker compose down -v -t 0");
    }

    @Test
    void trialOfTheManualEndsWithTheVariableAndKeepsItsMessages() throws Exception {
        var steps = commandsOf("../docs/deployment/containers.md");
        machine.run(steps.get(0));
        awaitHealthy();
        machine.run(steps.get(1) + "; docker exec quorummq quorummq send orders kept; docker stop quorummq");
        assertThat(machine.run("docker inspect -f '{{.State.ExitCode}}' quorummq; docker rm quorummq"))
                .startsWith("0\n");

        machine.run("docker run -d --name quorummq -v quorummq:/var/lib/quorummq" + PORTS + ContainerImage.NAME);
        awaitHealthy();

        assertThat(machine.run("docker exec quorummq quorummq receive orders")).isEqualTo("kept");
        assertThat(statusOf("http://127.0.0.1:8080/api/v1/queues")).isEqualTo("403");
        assertThat(statusOf("http://127.0.0.1:9090/console/")).isEqualTo("403");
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
    void podOutsideMembershipDoesNotStartAsSeparateBroker() throws Exception {
        var outcome = machine.attempt("docker run -e QUORUMMQ_NODE=quorummq-3 " + ContainerImage.NAME);

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("QUORUMMQ_NODE is quorummq-3");
    }

    private static List<String> commandsOf(String page) throws Exception {
        return COMMANDS.matcher(Files.readString(Path.of(page)))
                .results()
                .map(block -> block.group(1))
                .toList();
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

    @Test
    void podsFormClusterThatSurvivesNewAddressesAndLostVolume() throws Exception {
        pods = new SimulatedStatefulSet(machine, "shop");
        machine.run("kubernetes/make-secrets secrets shop");
        pods.applySecret(machine.run("cat secrets/nodes.yaml"));
        pods.applySecret(machine.run("cat secrets/bootstrap.yaml"));
        configureWithoutWarmUp();

        podsWaitUntilTheirNamesResolve();
        jmsClientFindsTheLeader();
        everyPodAcceptsTheClientsOfTheService();
        followerComesBackAtANewAddressWithANewCertificate(follower());
        podWithoutItsVolumeJoinsOnlyWhenItIsReplaced("quorummq-2");

        assertThat(machine.run(pods.exec("quorummq-2", "quorummq receive orders")))
                .contains("kept");
        machine.eventually(pods.exec("quorummq-1", "quorummq cluster verify"), SimulatedStatefulSet.LOGS);

        addedPodJoinsWithoutACommand("quorummq-3");
        removedPodJoinsAgainWithANewVolume("quorummq-3");
    }

    private void configureWithoutWarmUp() throws Exception {
        var brokerXml = machine.run(
                "sed '/ReplicationPlugin/a <property key=\"rehearsals\" value=\"0\"/>' etc/broker.xml | base64 -w0");
        pods.applySecret("{metadata: {name: quorummq-etc, namespace: shop}, data: {broker.xml: " + brokerXml + "}}");
    }

    private void podsWaitUntilTheirNamesResolve() throws Exception {
        for (var pod : pods.names()) {
            pods.start(pod);
        }
        for (var pod : pods.names()) {
            pods.awaitProbe(pod, "startupProbe");
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> pods.log(pod), log -> log.contains("waiting for quorummq-"));
            pods.awaitProbe(pod, "livenessProbe");
            assertThat(machine.attempt(pods.probe(pod, READY)).isSuccess()).isFalse();
            assertThat(machine.attempt(pods.exec(pod, HEALTH_CHECK)).isSuccess())
                    .isFalse();
        }

        pods.publishNames();

        pods.names().forEach(pod -> pods.awaitProbe(pod, READY));
        machine.run(pods.exec("quorummq-0", "grep rehearsals /var/lib/quorummq/node/etc/broker.xml"));
    }

    private void jmsClientFindsTheLeader() throws Exception {
        machine.copyResource("Send.java", ".");
        var url = "quorummq://" + pods.names().stream().map(pods::host).collect(Collectors.joining(","))
                + "?failover.startupMaxReconnectAttempts=-1";

        send(url, "orders");
    }

    private void everyPodAcceptsTheClientsOfTheService() throws Exception {
        for (var pod : pods.names()) {
            for (var port : List.of("cmq", "core", "amqp")) {
                awaitOpen(pods.backend("quorummq", port, pod));
            }
            awaitOpen(pods.backend("quorummq-nodes", "relay", pod));
        }

        send("quorummq://" + pods.backend("quorummq", "amqp", follower()), "relayed");
    }

    private static void awaitOpen(String endpoint) {
        machine.eventually("bash -c ': </dev/tcp/" + endpoint.replace(':', '/') + "'", SimulatedStatefulSet.LOGS);
    }

    private static void send(String url, String queue) throws Exception {
        var credential = machine.run("awk '/^AKID/ { print $1, $2 }' secrets/quorummq-0/etc/credential");
        machine.run("java $QUORUMMQ_JAVA_OPTS -cp 'lib/*' Send.java '%s' %s %s kept".formatted(url, credential, queue));
    }

    private static String follower() throws Exception {
        var isFirstLeading =
                machine.attempt("curl -sf http://quorummq-0:9090/health/leader").isSuccess();
        return isFirstLeading ? "quorummq-1" : "quorummq-0";
    }

    private void followerComesBackAtANewAddressWithANewCertificate(String pod) throws Exception {
        var certificate = pods.exec(pod, "cat /var/lib/quorummq/node/etc/tls/node.crt");
        var before = machine.run(certificate);
        machine.run("kubernetes/make-secrets --renew secrets");
        pods.applySecret(machine.run("cat secrets/nodes.yaml"));

        pods.crash(pod);
        pods.start(pod);
        pods.awaitProbe(pod, "startupProbe");
        pods.publishNames();

        pods.awaitProbe(pod, READY);
        assertThat(machine.run(certificate)).isNotEqualTo(before);
    }

    private void podWithoutItsVolumeJoinsOnlyWhenItIsReplaced(String pod) throws Exception {
        assertThat(pods.stop(pod)).isZero();
        pods.loseVolume(pod);
        assertStartRejected(pod, "was formed before and lost its data");
        pods.deleteSecret("quorummq-bootstrap");
        assertStartRejected(pod, "has not admitted node " + pod);

        machine.run("{ " + pods.exec("quorummq-0", "quorummq cluster replace " + pod)
                + " && touch replaced; } >replacing 2>&1 &");
        machine.eventually("grep Admitted replacing", "replacing");
        pods.start(pod);
        pods.publishNames();

        machine.eventually("test -e replaced", "replacing " + SimulatedStatefulSet.LOGS);
        pods.awaitProbe(pod, READY);
    }

    private void addedPodJoinsWithoutACommand(String pod) throws Exception {
        pods.start(pod);
        pods.publishNames();

        pods.awaitProbe(pod, READY);
        machine.eventually(
                pods.exec("quorummq-0", "quorummq cluster status") + " | grep '" + pod + " .* follower '",
                SimulatedStatefulSet.LOGS);
    }

    private void removedPodJoinsAgainWithANewVolume(String pod) throws Exception {
        machine.eventually(pods.exec("quorummq-0", "quorummq cluster remove " + pod), SimulatedStatefulSet.LOGS);
        pods.stop(pod);
        pods.loseVolume(pod);

        addedPodJoinsWithoutACommand(pod);
    }

    private void assertStartRejected(String pod, String reason) throws Exception {
        pods.start(pod);
        pods.publishNames();

        assertThat(pods.awaitEnd(pod)).isEqualTo(2);
        assertThat(pods.log(pod)).contains(reason, "quorummq cluster replace " + pod);
    }
}
