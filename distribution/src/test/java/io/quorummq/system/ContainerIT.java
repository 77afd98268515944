/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the Dockerfile and the Kubernetes manifests of the tarball, as far as that is possible without Docker and
 * Kubernetes.
 */
@LongGroup.Packages
final class ContainerIT {
    private static final String READY = "readinessProbe";

    @AutoClose
    private static Sandbox machine;

    private static SimulatedContainerImage image;

    private SimulatedStatefulSet pods;

    @BeforeAll
    static void buildImage(@TempDir Path scratch) throws Exception {
        machine = Sandbox.boot(scratch);
        machine.unpackTarball();
        image = SimulatedContainerImage.build(machine);
    }

    @Test
    void standaloneContainerIsHealthyAndUsesCredentialFromEnvironment() throws Exception {
        var credential = "QUORUMMQ_SECRET_ID=AKIDalone QUORUMMQ_SECRET_KEY=not-for-the-log ";
        var healthCheck = image.commandInContainer(image.healthCheck());

        var process =
                machine.run(image.commandInContainer(credential + image.entryPoint()) + " >/run/log 2>&1 & echo $!");

        machine.eventually(healthCheck, "/run/log");
        machine.run(image.commandInContainer(credential + "quorummq queue create orders"));
        assertThat(machine.run("stat -c %U /proc/" + process)).isEqualTo("quorummq");
        assertThat(machine.run("cat /run/log")).contains("ready in").doesNotContain("not-for-the-log", "Signature=");
        machine.run("kill " + process);
        machine.eventually("! " + healthCheck, "/run/log");
    }

    @Test
    void podOutsideMembershipDoesNotStartAsSeparateBroker() throws Exception {
        var outcome = machine.attempt(image.commandInContainer("QUORUMMQ_NODE=quorummq-3 " + image.entryPoint()));

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("QUORUMMQ_NODE is quorummq-3");
    }

    @Test
    void podsFormClusterThatSurvivesNewAddressesAndLostVolume() throws Exception {
        pods = new SimulatedStatefulSet(machine, image, "shop");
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
            assertThat(machine.attempt(pods.exec(pod, image.healthCheck())).isSuccess())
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
