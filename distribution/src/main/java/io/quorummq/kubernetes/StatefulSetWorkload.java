/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Optional;

/** Reads and changes the chart's StatefulSet, pods and claims through the API server. */
final class StatefulSetWorkload implements Workload {
    private static final String JSON = "application/json";

    private final KubernetesApi api;
    private final Names names;
    private final String core;
    private final String statefulSet;

    /**
     * The names that the chart gives to the controller.
     *
     * @param rollout identifies the revision of the release, and is also an annotation of that revision's StatefulSet
     * @param zoneLabel the label of a machine that has its zone, or empty if zones are disabled
     */
    record Names(String release, String statefulSet, String rollout, String clusterId, String zoneLabel) {}

    StatefulSetWorkload(KubernetesApi api, Names names) {
        this.api = api;
        this.names = names;
        core = "/api/v1/namespaces/" + api.namespace();
        statefulSet = "/apis/apps/v1/namespaces/" + api.namespace() + "/statefulsets/" + names.statefulSet();
    }

    @Override
    public State read() throws IOException, InterruptedException {
        var set = ownStatefulSet();
        if (set.at("/status/observedGeneration").asLong()
                < set.at("/metadata/generation").asLong()) {
            throw new IOException("the StatefulSet controller has not seen the last change yet");
        }
        var replicas = set.at("/spec/replicas").asInt();
        var pods = new ArrayList<Pod>();
        for (var ordinal = 0; ordinal < replicas; ordinal++) {
            pods.add(pod(
                    names.statefulSet() + "-" + ordinal,
                    set.at("/status/updateRevision").asText()));
        }
        return new State(pods, set.at("/status/replicas").asInt() > replicas);
    }

    @Override
    public long generation() throws IOException, InterruptedException {
        return ownStatefulSet().at("/metadata/generation").asLong();
    }

    private JsonNode ownStatefulSet() throws IOException, InterruptedException {
        var set = api.get(statefulSet);
        var rollout = set.at("/metadata/annotations/quorummq.io~1rollout").asText();
        if (!rollout.equals(names.rollout())) {
            throw new SupersededException("the StatefulSet " + names.statefulSet() + " belongs to the rollout '"
                    + rollout + "', not to " + names.rollout());
        }
        return set;
    }

    private Pod pod(String name, String revision) throws IOException, InterruptedException {
        var pod = api.get(core + "/pods/" + name);
        return new Pod(
                name,
                phase(pod),
                !pod.at("/metadata/labels/controller-revision-hash").asText().equals(revision),
                pod.at("/spec/nodeName").asText(),
                pod.at("/metadata/resourceVersion").asText());
    }

    private static Phase phase(JsonNode pod) {
        if (pod.isMissingNode() || pod.path("metadata").has("deletionTimestamp")) {
            return Phase.LEAVING;
        }
        if (item(pod.at("/status/conditions"), "type", "Ready")
                .filter(ready -> ready.path("status").asText().equals("True"))
                .isPresent()) {
            return Phase.READY;
        }
        return item(pod.at("/status/containerStatuses"), "name", "quorummq")
                        .filter(container -> container.path("started").asBoolean())
                        .isPresent()
                ? Phase.UNREADY
                : Phase.DOWN;
    }

    private static Optional<JsonNode> item(JsonNode list, String key, String value) {
        return list.valueStream()
                .filter(item -> item.path(key).asText().equals(value))
                .findFirst();
    }

    @Override
    public void scale(int replicas) throws IOException, InterruptedException {
        api.call(
                "PATCH",
                statefulSet + "/scale",
                "application/merge-patch+json",
                "{\"spec\": {\"replicas\": " + replicas + "}}");
    }

    @Override
    public void delete(Pod pod) throws IOException, InterruptedException {
        var options = "{\"preconditions\": {\"resourceVersion\": \"" + pod.version() + "\"}}";
        api.call("DELETE", core + "/pods/" + pod.name(), JSON, options);
    }

    @Override
    public void evict(Pod pod) throws IOException, InterruptedException {
        var eviction = """
                {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}
                """.formatted(pod.name());
        api.call("POST", core + "/pods/" + pod.name() + "/eviction", JSON, eviction);
    }

    @Override
    public void deleteVolume(String pod) throws IOException, InterruptedException {
        api.call("DELETE", core + "/persistentvolumeclaims/data-" + pod, JSON, "");
    }

    @Override
    public void markFormed() throws IOException, InterruptedException {
        var name = names.statefulSet() + "-formed";
        var marker = """
                apiVersion: v1
                kind: ConfigMap
                metadata:
                  name: %s
                  labels: {app.kubernetes.io/instance: "%s", app.kubernetes.io/part-of: quorummq}
                  annotations:
                    argocd.argoproj.io/sync-options: Prune=false
                    argocd.argoproj.io/compare-options: IgnoreExtraneous
                data: {"%s": This cluster has been formed.}
                """.formatted(name, names.release(), names.clusterId());
        // Unlike a POST, this request can be permitted for one name.
        api.call(
                "PATCH",
                core + "/configmaps/" + name + "?fieldManager=quorummq-rollout&force=true",
                "application/apply-patch+yaml",
                marker);
    }

    @Override
    public Optional<String> zone(Pod pod) throws IOException, InterruptedException {
        if (names.zoneLabel().isEmpty()) {
            return Optional.empty();
        }
        var labels = api.get("/api/v1/nodes/" + pod.machine()).at("/metadata/labels");
        return Optional.ofNullable(labels.path(names.zoneLabel()).textValue());
    }
}
