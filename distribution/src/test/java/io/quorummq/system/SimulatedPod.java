/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.LocalKubernetes.NAMESPACE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the one container of a pod in a sandbox, with the pod's environment, volumes and probes. */
final class SimulatedPod {
    private static final Duration RESTART_DELAY = Duration.ofSeconds(5);

    private final LocalKubernetes kubernetes;
    private final Sandbox machine;
    private final YamlValue pod;
    private final YamlValue container;
    private final String directory;
    private String address = "";
    private Instant nextStart = Instant.MIN;
    private boolean isRunning;
    private boolean isStarted;
    private boolean isReady;

    SimulatedPod(LocalKubernetes kubernetes, YamlValue pod) {
        this.kubernetes = kubernetes;
        this.machine = kubernetes.machine();
        this.pod = pod;
        container = pod.list("spec.containers").get(0);
        directory = "/run/pods/" + name();
    }

    String name() {
        return pod.text("metadata.name");
    }

    boolean isNode() {
        return container.text("name").equals("quorummq");
    }

    boolean isRunning() {
        return isRunning;
    }

    boolean isDueToStart() {
        return !isRunning && Instant.now().isAfter(nextStart);
    }

    /** Starts the container at the given host number of the sandbox's network. */
    void start(int number, String hosts) throws Exception {
        address = LocalKubernetes.NETWORK + number;
        machine.run("mkdir -p %s; cd %<s; [ ! -e log ] || cat log >>earlier-logs".formatted(directory));
        machine.run(writeHosts(hosts));
        machine.write(directory + "/mounts", updateVolumes());
        var environment = new StringBuilder(
                "-e KUBERNETES_SERVICE_HOST=" + LocalKubernetes.NETWORK + "1 -e KUBERNETES_SERVICE_PORT=6443 ");
        for (var variable : container.list("env")) {
            var field = variable.text("valueFrom.fieldRef.fieldPath");
            environment.append("-e %s='%s' "
                    .formatted(variable.text("name"), field.isEmpty() ? variable.text("value") : pod.text(field)));
        }
        environment.append("--entrypoint '' " + ContainerImage.NAME);
        container.list("command").forEach(word -> environment.append(" '" + word.value() + "'"));
        machine.run("run-pod %s %d %s".formatted(name(), number, environment));
        isRunning = true;
    }

    /** Returns the script that gives the pod its own name and the given DNS records. */
    String writeHosts(String hosts) {
        var own = "%s %s.%s.shop.svc.cluster.local %2$s".formatted(address, name(), pod.text("spec.subdomain"));
        return "printf '127.0.0.1 localhost\n%s\n%s' >%s/hosts\n".formatted(own, hosts, directory);
    }

    /** Brings the files of all volumes up to date, and returns their mounts in the format of {@code run-pod}. */
    String updateVolumes() throws Exception {
        var mounts = new StringBuilder();
        for (var mount : container.list("volumeMounts")) {
            var volume = pod.named("spec.volumes", mount.text("name")).orElseThrow();
            var claim = volume.text("persistentVolumeClaim.claimName");
            var source = claim.isEmpty()
                    ? "/run/volumes/" + pod.text("metadata.uid") + "-" + mount.text("name")
                    : "/run/volumes/"
                            + kubernetes
                                    .get(NAMESPACE + "/persistentvolumeclaims/" + claim)
                                    .text("spec.volumeName");
            var script = new StringBuilder("install -d -m 2775 -g %s %s; cd %<s\n"
                    .formatted(pod.text("spec.securityContext.fsGroup"), source));
            var projected = volume.list("projected.sources");
            for (var part : projected.isEmpty() ? List.of(volume) : projected) {
                files(part)
                        .forEach((file, base64) ->
                                script.append("echo %s | base64 -d >.part; mv .part %s\n".formatted(base64, file)));
            }
            machine.run(script.toString());
            var mode = mount.text("readOnly").equals("true") ? "ro" : "rw";
            mounts.append(source + " " + mount.text("mountPath") + " " + mode + "\n");
        }
        return mounts.toString();
    }

    /** Returns the Base64 contents of a volume's source by file name. */
    private Map<?, ?> files(YamlValue source) throws Exception {
        var secret = source.text("secret.secretName") + source.text("secret.name");
        if (!secret.isEmpty()) {
            return kubernetes.get(NAMESPACE + "/secrets/" + secret).map("data");
        }
        if (!source.text("configMap").isEmpty()) {
            return configMap(source.at("configMap"));
        }
        if (!source.text("serviceAccountToken").isEmpty()) {
            var path = NAMESPACE + "/serviceaccounts/" + pod.text("spec.serviceAccountName") + "/token";
            var response = LocalKubernetes.parse(machine.run(LocalKubernetes.request("POST", path, "{}")));
            return Map.of("token", base64(response.text("status.token")));
        }
        return source.text("downwardAPI").isEmpty() ? Map.of() : Map.of("namespace", base64("shop"));
    }

    private Map<?, ?> configMap(YamlValue source) throws Exception {
        var found = kubernetes.get(NAMESPACE + "/configmaps").list("items").stream()
                .filter(map -> map.text("metadata.name").equals(source.text("name")))
                .findFirst();
        if (found.isEmpty() && source.text("optional").equals("true")) {
            return Map.of();
        }
        var files = new HashMap<Object, Object>(found.orElseThrow().map("binaryData"));
        found.orElseThrow().map("data").forEach((file, text) -> files.put(file, base64(text.toString())));
        return files;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    /** Notices the end of the process, and runs the startup and readiness probes. */
    void observe() throws Exception {
        if (!isRunning) {
            return;
        }
        var exitCode = machine.run("cd %s; [ ! -s exit-code ] || { cat exit-code; rm -f pid; }".formatted(directory));
        if (!exitCode.isEmpty()) {
            machine.attempt("ip link delete pod" + address.substring(LocalKubernetes.NETWORK.length()));
            isRunning = false;
            nextStart = Instant.now().plus(RESTART_DELAY);
        }
        isStarted = isRunning && (isStarted || passes("startupProbe"));
        isReady = isStarted && passes("readinessProbe");
    }

    boolean passes(String probe) throws Exception {
        var words = commandOf(probe);
        if (!words.isEmpty()) {
            return machine.attempt(ContainerImage.exec(name(), words)).isSuccess();
        }
        var request = container.at(probe + ".httpGet");
        var port = container.named("ports", request.text("port"));
        return port.isEmpty()
                || machine.attempt("curl -sf -m 5 http://%s:%s%s"
                                .formatted(address, port.get().text("containerPort"), request.text("path")))
                        .isSuccess();
    }

    /** Runs the hook that precedes a stop and then sends SIGTERM, in the background. */
    void terminate() throws Exception {
        var hook = commandOf("lifecycle.preStop");
        machine.attempt("pid=$(cat %s/pid); { %s; kill $pid; } </dev/null >/dev/null 2>&1 &"
                .formatted(directory, hook.isEmpty() ? ":" : ContainerImage.exec(name(), hook)));
    }

    private String commandOf(String handler) {
        return container.list(handler + ".exec.command").stream()
                .map(word -> " '" + word.value() + "'")
                .collect(joining());
    }

    /** Returns the patch of the pod's status that a kubelet would send. */
    String status() {
        var state = isRunning ? "\"running\": {}" : "\"waiting\": {}";
        return """
                {"status": {"phase": "Running", "podIP": "%s", "podIPs": [{"ip": "%1$s"}],
                  "conditions": [{"type": "Ready", "status": "%s"}],
                  "containerStatuses": [{"name": "%s", "ready": %s, "started": %s, "state": {%s}}]}}
                """.formatted(address, isReady ? "True" : "False", container.text("name"), isReady, isStarted, state);
    }

    boolean hasAddress() {
        return !address.isEmpty();
    }
}
