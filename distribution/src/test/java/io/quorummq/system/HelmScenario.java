/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.system.SimulatedKubelet.Stop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionTimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a release of the Helm chart through its life on a real control plane, while a client sends messages. It scales
 * the release, upgrades it while a pod has lost its volume, and rolls back a broken upgrade. It fails if a node is
 * stopped while another is unavailable, or if a confirmed message is missing.
 */
final class HelmScenario {
    private static final Logger LOG = LoggerFactory.getLogger(HelmScenario.class);
    private static final Duration STEP_MAX = Duration.ofMinutes(10);
    private static final String UPGRADE = "upgrade quorummq helm/quorummq --reuse-values --set ";
    private static final String SMALL_NODES = " --set heap=256m,javaOptions=-XX:TieredStopAtLevel=1"
            + ",settings.ReplicationPlugin.rehearsals=0,settings.ReplicationPlugin.election-timeout-millis=1500";
    private static final Pattern MOVE =
            Pattern.compile("## Moving from the plain manifests.*?```sh\n(.*?)```", Pattern.DOTALL);
    private static final String ROLLOUT_LOGS = "/run/pods/*-rollout-*/log";

    private final Sandbox machine;
    private final LocalKubernetes kubernetes;
    private final SimulatedKubelet kubelet;
    private String service = "quorummq";
    private String credential = "";

    HelmScenario(Sandbox machine) throws Exception {
        this.machine = machine;
        machine.unpackTarball();
        ContainerImage.build(machine);
        kubernetes = LocalKubernetes.start(machine);
        kubelet = new SimulatedKubelet(kubernetes);
    }

    /** Uses TLS, zones, logins, a plugin, backups and several shards. */
    void runWithAllFeatures() throws Exception {
        installs();
        machine.run("touch confirmed; for i in $(seq 10000); do [ ! -e stop ] || break; "
                + rest("/queues/orders/messages -d $i") + " && echo $i >>confirmed; sleep 0.2; done >/dev/null 2>&1 &");
        scalesUp();
        upgradeWaitsForAPodThatHasLostItsVolume();
        scalesDown();
        awaitConfirmations();
        badUpgradeStopsAtTheFirstPodAndRollsBack();
        renewedClientCertificateNeedsNoRestart();
        machine.run("touch stop");
        var confirmed = machine.run("cat confirmed").lines().collect(toSet());
        machine.run(exec("quorummq-0", "quorummq backup /var/backups/quorummq/last"));

        assertThat(receiveAll()).containsAll(confirmed);
        LOG.info("Received all {} confirmed messages", confirmed.size());

        restoresIntoANewRelease();
        assertThat(receiveAll()).containsAll(confirmed);
    }

    /** Uses one shard and no TLS, which a reinstallation and an upgrade keep, and installs a fourth node along with the first three. */
    void runWithDefaults() throws Exception {
        var install = "install quorummq helm/quorummq" + SMALL_NODES;
        helm(install + ",replicas=4,tls.clients.enabled=false");
        machine.run(exec("quorummq-3", "quorummq queue create orders"));
        machine.run(exec("quorummq-3", "quorummq send orders kept"));
        kubernetes.run("helm uninstall quorummq");
        until("! kubectl get pods -o name | grep .");
        kubelet.takeStops();

        helm(install + ",replicas=4");
        scalesDown();

        assertThat(machine.run(exec("quorummq-1", "quorummq receive orders"))).contains("kept");
        machine.run("bash -c ': </dev/tcp/quorummq.shop/8080 </dev/tcp/quorummq.shop/5672'");
        assertThat(portsAfterUpgradeWithoutValues()).contains("name: amqp,").doesNotContain("amqps");
    }

    /** Helm applies the other objects if the API server rejects one. The partition saves the time for two pods. */
    void runWithRejectedObjects() throws Exception {
        helm("install quorummq helm/quorummq" + SMALL_NODES + ",backup.enabled=true,rollout.partition=2");

        upgradeIsRejected("backup.size=1Gi", "PersistentVolumeClaim");
        awaitUpgradedPod();
        rollsBackTo(1);

        // Only the StatefulSet changes, so the rollback does not restart the controller.
        upgradeIsRejected("rollout.resources.limits.cpu=-1", "Deployment");
        kubernetes.run("kubectl delete --wait=false pod/quorummq-2");
        awaitUpgradedPod();
        rollsBackTo(1);

        upgradeIsRejected("storage.size=60Gi", "StatefulSet");
        until("grep 'belongs to the rollout' " + ROLLOUT_LOGS);
        rollsBackTo(1);
    }

    /** Moves a cluster of the manifests of 0.5.0 to the chart with the manual's commands, and then replaces a pod. */
    void runFromManifests() throws Exception {
        startsFromManifests();
        machine.run(exec("quorummq-0", "quorummq queue create orders"));
        machine.run(exec("quorummq-0", "quorummq send orders kept"));
        credential = machine.run("awk '/^AKID/ { print $1, $2 }' secrets/quorummq-0/etc/credential");
        machine.write("values.yaml", "{replicas: 3, tls: {clients: {enabled: false}}, heap: 256m}");

        var manual = Files.readString(Path.of("../docs/deployment/kubernetes.md"));
        var commands = MOVE.matcher(manual).results().findFirst().orElseThrow().group(1);
        start(commands.replace("-n mq", "-n shop"));
        awaitHelm();

        assertThat(nodes()).containsExactlyInAnyOrder("quorummq-0", "quorummq-1", "quorummq-2");
        assertThat(machine.run(exec("quorummq-1", "cat /var/lib/quorummq/node/etc/broker.xml")))
                .contains("rehearsals");
        assertThat(kubernetes
                        .run("kubectl get pvc -l app.kubernetes.io/instance=quorummq -o name")
                        .lines())
                .hasSize(3);
        machine.copyResource("Send.java", ".");
        machine.run("java $QUORUMMQ_JAVA_OPTS -cp 'lib/*' Send.java quorummq://quorummq.shop " + credential
                + " orders new");
        kubelet.takeStops();
        helm(UPGRADE + "image.tag=next,rollout.partition=2");
        assertStoppedOneAtATime("quorummq-2");
        assertThat(machine.run(exec("quorummq-2", "quorummq receive orders --delete")))
                .isEqualTo("kept");
        assertThat(machine.run(exec("quorummq-2", "quorummq receive orders --delete")))
                .isEqualTo("new");
    }

    /** The pods run today's program with the entry point of 0.5.0, which they get from their Secret for etc/. */
    private void startsFromManifests() throws Exception {
        machine.run("mkdir manifests-0.5.0");
        for (var file : List.of("quorummq.yaml", "make-secrets", "entry-point")) {
            machine.copyResource("manifests-0.5.0/" + file, ".");
        }
        kubernetes.run("""
                cd manifests-0.5.0
                ./make-secrets ../secrets shop
                sed '/ReplicationPlugin/a <property key="rehearsals" value="0"/>' ../etc/broker.xml >broker.xml
                sed -i 's|^installation=.*|installation=/opt/quorummq|' entry-point
                sed -i '/image: quorummq/a\\          command: [sh, /etc/quorummq/etc/entry-point, run]' quorummq.yaml
                kubectl create secret generic quorummq-etc --from-file broker.xml --from-file entry-point
                kubectl apply -f ../secrets/nodes.yaml -f ../secrets/bootstrap.yaml -f quorummq.yaml
                """);
        until("kubectl get statefulset quorummq -o 'jsonpath={.status.availableReplicas}' | grep 3");
        kubernetes.run("kubectl delete secret quorummq-bootstrap");
    }

    private String portsAfterUpgradeWithoutValues() throws Exception {
        return kubernetes.run(
                "helm upgrade quorummq helm/quorummq --reset-values --dry-run=server | grep 'targetPort'");
    }

    private void upgradeIsRejected(String value, String kind) throws Exception {
        var upgrade = machine.attempt(LocalKubernetes.asAdministrator("helm " + UPGRADE + "image.tag=next," + value));

        assertThat(upgrade.exitCode()).isOne();
        assertThat(upgrade.err()).contains(kind);
    }

    private void awaitUpgradedPod() throws Exception {
        until(
                "kubectl get pod quorummq-2 -o 'jsonpath={.spec.containers[0].image} {.status.containerStatuses[0].ready}'"
                        + " | grep 'next true'");
    }

    private void rollsBackTo(int revision) throws Exception {
        helm("rollback quorummq " + revision);

        assertThat(images()).isEqualTo("quorummq:local quorummq:local quorummq:local");
        assertThat(kubelet.takeStops()).allMatch(stop -> stop.unavailable().isEmpty(), "all other nodes were ready");
    }

    private void installs() throws Exception {
        machine.copyResource("helm-values.yaml", ".");
        machine.copyResource("Gatekeeper.java", ".");
        machine.write("logins/users", "alice=wonderland\n");
        machine.write("logins/roles", "staff=alice\n");
        machine.write("logins/login.config", """
                activemq {
                    org.apache.activemq.artemis.spi.core.security.jaas.PropertiesLoginModule required
                        org.apache.activemq.jaas.properties.user="users" org.apache.activemq.jaas.properties.role="roles";
                };
                """);
        kubernetes.run("""
                kubectl create secret generic logins --from-file logins
                javac -proc:none -cp 'lib/*' Gatekeeper.java; jar cf gatekeeper.jar Gatekeeper.class
                kubectl create configmap gatekeeper --from-file gatekeeper.jar
                jar cf library.jar helm-values.yaml; kubectl create configmap library --from-file library.jar
                """);

        helm("install quorummq helm/quorummq --values helm-values.yaml");

        credential = secret("quorummq-admin", "secret-id") + ":" + secret("quorummq-admin", "secret-key");
        machine.write("ca.crt", secret("quorummq-client-tls", "ca.crt"));
        until(rest("/queues/orders -X PUT"));
        machine.run(rest("/queues/orders -u alice:wonderland"));
        assertThat(machine.attempt(rest("/queues/orders/messages -d x -H 'QMQ-Properties: {\"contraband\": 1}'"))
                        .out())
                .contains("no contraband");
        machine.run("grep -a lib/library.jar /proc/$(cat /run/pods/quorummq-0/pid)/cmdline >/dev/null");
        sendsWithJms();
        assertThat(portsAfterUpgradeWithoutValues()).contains("amqps").doesNotContain("name: amqp,");
        assertThat(machine.attempt("curl -m 5 http://quorummq.shop:8080").exitCode())
                .as("curl's exit code for a refused connection")
                .isEqualTo(7);
        assertThat(machine.run(exec("quorummq-0", "quorummq cluster plan"))).contains("zone-a", "zone-b", "zone-c");
        until("bin/quorummq backup --verify /run/volumes/volume-*/*Z-quorummq-?-????????");
    }

    private void sendsWithJms() throws Exception {
        machine.copyResource("Send.java", ".");
        machine.run("keytool -importcert -noprompt -file ca.crt -keystore trust.p12 -storepass changeit"
                + "; javac -proc:none -cp 'lib/*' Send.java");
        // At least one of them is a follower, which relays the connection.
        for (var pod = 0; pod < 2; pod++) {
            machine.run(
                    ("java $QUORUMMQ_JAVA_OPTS -cp '.:lib/*' Send 'quorummqs://quorummq-%d.quorummq-nodes.shop.svc.cluster.local"
                                    + "?transport.trustStoreLocation=trust.p12&transport.trustStorePassword=changeit' %s jms hello")
                            .formatted(pod, credential.replace(':', ' ')));
        }
    }

    private void scalesUp() throws Exception {
        helm(UPGRADE + "replicas=4");

        assertThat(kubelet.takeStops()).isEmpty();
        assertThat(nodes()).containsExactlyInAnyOrder("quorummq-0", "quorummq-1", "quorummq-2", "quorummq-3");
        until(exec("quorummq-0", "quorummq cluster plan") + " | grep -E 'quorummq-3 +zone-a +ok +[12]'");
        awaitConfirmations();
    }

    /** Kubernetes' own rolling update would begin by stopping the last pod. */
    private void upgradeWaitsForAPodThatHasLostItsVolume() throws Exception {
        // The pod must find a leader that is not one of the first three nodes.
        until(exec("quorummq-0", "quorummq cluster transfer quorummq-3"));
        kubernetes.run("kubectl delete --wait=false pvc/data-quorummq-0 pod/quorummq-0");
        until("grep 'has not admitted node quorummq-0' /run/pods/quorummq-0/*log*");
        machine.write("tls.crt", secret("quorummq-client-tls", "tls.crt"));
        machine.write("tls.key", secret("quorummq-client-tls", "tls.key"));
        kubernetes.run("kubectl create secret tls own --cert tls.crt --key tls.key");

        startHelm(UPGRADE + "image.tag=next,tls.clients.existingSecret=own,settings.CmqBridge.max-message-bytes=2048");
        until("grep -A1 'Replacing quorummq-0, which is not ready' " + ROLLOUT_LOGS
                + " | grep 'Waiting for quorummq-0'");
        awaitConfirmations();
        assertThat(kubelet.takeStops()).containsOnly(new Stop("quorummq-0", List.of()));
        machine.run(exec("quorummq-1", "quorummq cluster replace quorummq-0") + " >replace.log 2>&1 &");
        awaitHelm();

        assertStoppedOneAtATime("quorummq-3", "quorummq-2", "quorummq-1");
        assertThat(images()).isEqualTo("quorummq:next quorummq:next quorummq:next quorummq:next");
        awaitConfirmations();
        until(rest("/queues/small -X PUT"));
        until(rest("/queues/small/messages -d " + "x".repeat(2048)));
        assertThat(machine.attempt(rest("/queues/small/messages -d " + "x".repeat(2049)))
                        .out())
                .contains("\"status\":413");
    }

    private void scalesDown() throws Exception {
        until(exec("quorummq-0", "quorummq cluster transfer quorummq-3"));

        helm(UPGRADE + "replicas=3");

        assertStoppedOneAtATime("quorummq-3");
        assertThat(nodes()).containsExactlyInAnyOrder("quorummq-0", "quorummq-1", "quorummq-2");
        until("! kubectl get pvc data-quorummq-3");
    }

    private void badUpgradeStopsAtTheFirstPodAndRollsBack() throws Exception {
        kubernetes.run("helm " + UPGRADE + "settings.CmqBridge.no-such-key=1,files.added=text");
        until("grep no-such-key /run/pods/quorummq-2/*log*");
        awaitConfirmations();
        // A container that crashes now must start with its old configuration, or the majority is gone.
        machine.run("kill -9 $(cat /run/pods/quorummq-1/pid)");
        awaitConfirmations();
        helm("rollback quorummq");
        machine.run(exec("quorummq-2", "test ! -e /var/lib/quorummq/node/etc/added"));

        assertThat(kubelet.takeStops()).isNotEmpty().containsOnly(new Stop("quorummq-2", List.of()));
        awaitConfirmations();
    }

    private void renewedClientCertificateNeedsNoRestart() throws Exception {
        kubernetes.run("""
                openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out ca.crt \
                    -subj /CN=renewed -addext subjectAltName=DNS:quorummq.shop
                kubectl create secret tls own --cert ca.crt --key tls.key --dry-run=client -o yaml | kubectl replace -f -
                """);

        kubelet.updateVolumes();

        awaitConfirmations();
        assertThat(kubelet.takeStops()).isEmpty();
    }

    private void restoresIntoANewRelease() throws Exception {
        kubernetes.run("helm uninstall quorummq");
        until("! kubectl get pods -o name | grep .");
        assertThat(kubernetes.run("kubectl get secrets,configmaps,pvc -l app.kubernetes.io/instance=quorummq -o name"))
                .contains("quorummq-id", "quorummq-admin", "quorummq-node-tls", "quorummq-formed", "data-quorummq-0");

        kubernetes.run("kubectl delete pvc,secret,configmap -l app.kubernetes.io/part-of=quorummq,"
                + "app.kubernetes.io/instance=quorummq,app.kubernetes.io/component!=backup");
        helm("install new helm/quorummq --values helm-values.yaml"
                + " --set backup.existingClaim=quorummq-backup,backup.restoreFrom=last");

        service = "new-quorummq";
        machine.write("ca.crt", secret("new-quorummq-client-tls", "ca.crt"));
        until(rest("/queues/orders"));
        assertThat(machine.run(exec("new-quorummq-0", "quorummq cluster resume")))
                .contains("Resumed");
    }

    private void assertStoppedOneAtATime(String... pods) {
        var stops = kubelet.takeStops();
        assertThat(stops).map(Stop::pod).containsExactly(pods);
        assertThat(stops).allMatch(stop -> stop.unavailable().isEmpty(), "all other nodes were ready");
    }

    private String images() throws Exception {
        return kubernetes.run("kubectl get pods -l app.kubernetes.io/component=node"
                + " -o 'jsonpath={.items[*].spec.containers[0].image}'");
    }

    private List<String> nodes() throws Exception {
        var status = LocalKubernetes.parse(machine.run(exec("quorummq-0", "quorummq cluster status --json")));
        return status.list("shards").get(0).list("replicas").stream()
                .map(replica -> replica.text("id"))
                .toList();
    }

    private void awaitConfirmations() throws Exception {
        until("[ $(wc -l <confirmed) -ge " + machine.run("echo $(($(wc -l <confirmed) + 10))") + " ]");
    }

    private Set<String> receiveAll() throws Exception {
        var bodies = new HashSet<String>();
        List<YamlValue> batch;
        do {
            var receive = "'/queues/orders/receive?maxMessages=16&waitSeconds=2&visibilityTimeout=3600' -X POST";
            batch = LocalKubernetes.parse(machine.run(rest(receive))).list("messages");
            batch.forEach(message -> bodies.add(message.text("body")));
        } while (!batch.isEmpty());
        return bodies;
    }

    private String rest(String request) {
        return "curl -sS --fail-with-body --connect-timeout 2 -m 20 --cacert ca.crt -u %s https://%s.shop:8443/api/v1%s"
                .formatted(credential, service, request);
    }

    private String exec(String pod, String command) {
        return ContainerImage.exec(pod, command);
    }

    private String secret(String name, String key) throws Exception {
        return kubernetes.run(
                "kubectl get secret %s -o 'go-template={{index .data \"%s\" | base64decode}}'".formatted(name, key));
    }

    private void helm(String arguments) throws Exception {
        startHelm(arguments);
        awaitHelm();
    }

    private void startHelm(String arguments) throws Exception {
        start("helm " + arguments + " --wait --timeout 20m");
    }

    /** Runs a script in the background, because it may wait for the kubelet. */
    private void start(String script) throws Exception {
        LOG.info("{}", script);
        kubernetes.run("rm -f helm.exit; { set +e; (set -e; " + script + "); echo $? >helm.exit; } >helm.log 2>&1 &");
    }

    private void awaitHelm() throws Exception {
        until("test -s helm.exit");
        assertThat(machine.run("cat helm.exit")).as(machine.run("cat helm.log")).isEqualTo("0");
        assertThat(kubernetes.run("kubectl get deployments -o 'jsonpath={..status.readyReplicas}'"))
                .as("the rollout that Helm has waited for")
                .isEqualTo("1");
    }

    /** Plays the kubelet until the script succeeds. */
    private void until(String script) throws Exception {
        try {
            await().atMost(STEP_MAX)
                    .pollInSameThread()
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> {
                        kubelet.sync();
                        return machine.attempt(LocalKubernetes.asAdministrator(script))
                                .isSuccess();
                    });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    script + "\n" + kubernetes.run("kubectl get pods; tail -n 25 helm.log /run/pods/*/*log*"), e);
        }
    }
}
