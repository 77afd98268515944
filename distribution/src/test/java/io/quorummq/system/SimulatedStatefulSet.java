/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Simulates in a sandbox how Kubernetes runs the StatefulSet from the manifests. Hosts files stand in for DNS. */
final class SimulatedStatefulSet {
    static final String LOGS = "/run/pods/*/log";

    private static final String NETWORK = "192.0.2.";

    private final Sandbox machine;
    private final String namespace;
    private final List<YamlValue> manifests;
    private final YamlValue set;
    private final YamlValue spec;
    private final YamlValue container;
    private final Map<String, Map<?, ?>> secrets = new HashMap<>();
    private final Map<String, String> addresses = new HashMap<>();
    private final Map<String, String> published = new HashMap<>();
    private int lastAddress = 1;

    SimulatedStatefulSet(Sandbox machine, String namespace) throws Exception {
        this.machine = machine;
        this.namespace = namespace;
        manifests = YamlValue.documents(machine.run("cat kubernetes/quorummq.yaml"));
        set = manifest("StatefulSet", "quorummq");
        spec = set.at("spec.template.spec");
        container = spec.list("containers").get(0);
        machine.run("ip link add pods address 02:00:00:00:00:01 type bridge; ip link set pods up");
        machine.run("ip address add " + NETWORK + "1/24 dev pods");
    }

    private YamlValue manifest(String kind, String name) {
        return manifests.stream()
                .filter(document -> document.text("kind").equals(kind)
                        && document.text("metadata.name").equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the endpoint in the given pod to which a port of a Service leads. */
    String backend(String service, String port, String pod) {
        var target = manifest("Service", service)
                .named("spec.ports", port)
                .orElseThrow()
                .text("targetPort");
        return addresses.get(pod) + ":"
                + container.named("ports", target).orElseThrow().text("containerPort");
    }

    List<String> names() {
        return IntStream.range(0, Integer.parseInt(set.text("spec.replicas")))
                .mapToObj(ordinal -> set.text("metadata.name") + "-" + ordinal)
                .toList();
    }

    String host(String pod) {
        return pod + "." + set.text("spec.serviceName") + "." + namespace + ".svc.cluster.local";
    }

    void applySecret(String yaml) {
        var secret = YamlValue.documents(yaml).get(0);
        assertThat(secret.text("metadata.namespace")).isEqualTo(namespace);
        secrets.put(secret.text("metadata.name"), (Map<?, ?>) secret.at("data").value());
    }

    void deleteSecret(String name) {
        assertThat(secrets.remove(name)).isNotNull();
    }

    /**
     * Starts a pod at a new IP address, which only the pod itself can resolve until {@link #publishNames} is called.
     */
    void start(String pod) throws Exception {
        lastAddress++;
        addresses.put(pod, NETWORK + lastAddress);
        writeHosts(pod);
        var mounts = new StringBuilder();
        for (var mount : container.list("volumeMounts")) {
            mounts.append("%s %s %s%n"
                    .formatted(
                            volume(pod, mount.text("name")),
                            mount.text("mountPath"),
                            mount.text("readOnly").equals("true") ? "ro" : "rw"));
        }
        machine.write(file(pod, "mounts"), mounts.toString());
        // Use a longer election timeout, because a build machine stalls for longer than a production machine.
        var environment = new StringBuilder("-e QUORUMMQ_RAFT_ELECTION_TIMEOUT_MILLIS=1500 ");
        for (var variable : container.list("env")) {
            var isName = variable.text("valueFrom.fieldRef.fieldPath").equals("metadata.name");
            environment.append("-e %s='%s' ".formatted(variable.text("name"), isName ? pod : variable.text("value")));
        }
        machine.run("run-pod " + pod + " " + lastAddress + " " + environment + ContainerImage.NAME);
    }

    private String volume(String pod, String name) throws Exception {
        var directory = file(pod, "volumes/" + name);
        var volume = spec.named("volumes", name);
        if (volume.isEmpty()) {
            assertThat(set.list("spec.volumeClaimTemplates"))
                    .anyMatch(claim -> claim.text("metadata.name").equals(name));
        } else {
            machine.run("rm -rf " + directory);
            fill(directory, volume.get().at("secret"));
        }
        machine.run("install -d -m 2775 -g " + spec.text("securityContext.fsGroup") + " " + directory);
        return directory;
    }

    private void fill(String directory, YamlValue secret) throws Exception {
        var name = secret.text("secretName");
        if (!name.isEmpty() && !secret.text("optional").equals("true")) {
            assertThat(secrets).containsKey(name);
        }
        for (var entry : secrets.getOrDefault(name, Map.of()).entrySet()) {
            machine.write(
                    directory + "/" + entry.getKey(),
                    new String(Base64.getDecoder().decode((String) entry.getValue()), UTF_8));
        }
    }

    void publishNames() throws Exception {
        published.putAll(addresses);
        machine.write("/etc/hosts", hosts(published));
        for (var pod : addresses.keySet()) {
            writeHosts(pod);
        }
    }

    private void writeHosts(String pod) throws Exception {
        var known = new HashMap<>(published);
        known.put(pod, addresses.get(pod));
        machine.write(file(pod, "hosts"), hosts(known));
    }

    private String hosts(Map<String, String> known) {
        var text = new StringBuilder("127.0.0.1 localhost\n");
        known.forEach((pod, address) -> text.append("%s %s %s%n".formatted(address, host(pod), pod)));
        return text.toString();
    }

    /** Returns the command line that performs the given probe from the manifest. */
    String probe(String pod, String probe) {
        var request = container.at(probe + ".httpGet");
        var port = container.named("ports", request.text("port")).orElseThrow().text("containerPort");
        return "curl -sf -m 5 http://" + addresses.get(pod) + ":" + port + request.text("path");
    }

    void awaitProbe(String pod, String probe) {
        machine.eventually(probe(pod, probe), LOGS);
    }

    /** Returns the command line that is equivalent to {@code kubectl exec}. */
    String exec(String pod, String command) {
        return ContainerImage.exec(pod, command);
    }

    int stop(String pod) throws Exception {
        machine.run("kill $(cat " + file(pod, "pid") + ")");
        return awaitEnd(pod);
    }

    /** Kills a pod as if its machine had failed, without closing any connections. */
    void crash(String pod) throws Exception {
        machine.run("ip link delete pod" + addresses.get(pod).substring(NETWORK.length()));
        machine.run("kill -9 $(cat " + file(pod, "pid") + ")");
        awaitEnd(pod);
    }

    int awaitEnd(String pod) throws Exception {
        machine.eventually("test -s " + file(pod, "exit-code"), LOGS);
        return Integer.parseInt(machine.run("cat " + file(pod, "exit-code")));
    }

    void loseVolume(String pod) throws Exception {
        machine.run("rm -r " + file(pod, "volumes"));
    }

    String log(String pod) throws Exception {
        return machine.run("cat " + file(pod, "log"));
    }

    private static String file(String pod, String name) {
        return "/run/pods/" + pod + "/" + name;
    }
}
