/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.LocalKubernetes.NAMESPACE;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Stands in for the kubelets of all machines and for DNS, on the thread that calls {@link #sync}. It also records which
 * nodes were unavailable whenever Kubernetes stopped one.
 */
final class SimulatedKubelet {
    private final LocalKubernetes kubernetes;
    private final Map<String, SimulatedPod> podsByUid = new HashMap<>();
    private final Map<String, String> reportedByUid = new HashMap<>();
    private final Set<SimulatedPod> stopping = new HashSet<>();
    private final List<Stop> stops = new ArrayList<>();
    private String hosts = "";
    private int lastAddress = 1;

    /** A running node that was told to stop, and the other nodes that were not ready at that moment. */
    record Stop(String pod, List<String> unavailable) {}

    SimulatedKubelet(LocalKubernetes kubernetes) {
        this.kubernetes = kubernetes;
    }

    /** Starts, probes and stops the scheduled pods, reports their status, and publishes the names of the Services. */
    void sync() throws Exception {
        for (var object : kubernetes.get(NAMESPACE + "/pods").list("items")) {
            if (!object.text("spec.nodeName").isEmpty()) {
                sync(object.text("metadata.uid"), object);
            }
        }
        publishNames();
    }

    private void sync(String uid, YamlValue object) throws Exception {
        var pod = podsByUid.computeIfAbsent(uid, unused -> new SimulatedPod(kubernetes, object));
        var path = NAMESPACE + "/pods/" + pod.name();
        pod.observe();
        if (object.text("metadata.deletionTimestamp").isEmpty()) {
            if (pod.isDueToStart()) {
                pod.start(++lastAddress, hosts);
            }
        } else if (!pod.isRunning()) {
            var options = "{\"gracePeriodSeconds\": 0, \"preconditions\": {\"uid\": \"" + uid + "\"}}";
            kubernetes.machine().attempt(LocalKubernetes.request("DELETE", path, options));
            podsByUid.remove(uid);
            return;
        } else if (stopping.add(pod)) {
            recordStop(pod);
            pod.terminate();
        }
        if (pod.hasAddress() && !pod.status().equals(reportedByUid.put(uid, pod.status()))) {
            kubernetes.machine().run(LocalKubernetes.request("PATCH", path + "/status", pod.status()));
        }
    }

    private void recordStop(SimulatedPod pod) throws Exception {
        if (!pod.isNode()) {
            return;
        }
        var unavailable = new ArrayList<String>();
        for (var other : podsByUid.values()) {
            if (other.isNode()
                    && !other.equals(pod)
                    && (!other.isRunning() || stopping.contains(other) || !other.passes("readinessProbe"))) {
                unavailable.add(other.name());
            }
        }
        stops.add(new Stop(pod.name(), unavailable));
    }

    /** The name of a Service resolves directly to its ready pods, because there is no proxy for its IP address. */
    private void publishNames() throws Exception {
        var records = new StringBuilder();
        for (var slice : kubernetes
                .get("/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices")
                .list("items")) {
            var service = slice.map("metadata.labels").get("kubernetes.io/service-name") + ".shop";
            for (var endpoint : slice.list("endpoints")) {
                if (endpoint.text("conditions.ready").equals("true")) {
                    var host = endpoint.text("hostname");
                    records.append(endpoint.list("addresses").get(0).value() + " "
                            + (host.isEmpty() ? service : host + "." + service + ".svc.cluster.local") + "\n");
                }
            }
        }
        if (!hosts.contentEquals(records)) {
            hosts = records.toString();
            var script = new StringBuilder("printf '127.0.0.1 localhost\n" + hosts + "' >/etc/hosts\n");
            podsByUid.values().stream()
                    .filter(SimulatedPod::isRunning)
                    .forEach(pod -> script.append(pod.writeHosts(hosts)));
            kubernetes.machine().run(script.toString());
        }
    }

    /** Updates the mounted Secrets, as a kubelet does about once a minute. */
    void updateVolumes() throws Exception {
        for (var pod : podsByUid.values()) {
            if (pod.isRunning()) {
                pod.updateVolumes();
            }
        }
    }

    /** Returns the stops since the last call. */
    List<Stop> takeStops() {
        var taken = List.copyOf(stops);
        stops.clear();
        return taken;
    }
}
