/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.kubernetes;

import io.quorummq.kubernetes.Workload.Phase;
import io.quorummq.kubernetes.Workload.Pod;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.function.Consumer;

/**
 * Brings a StatefulSet to its size and its current pod template, one step at a time. Each step starts from what
 * Kubernetes and the cluster report, so a rollout can be interrupted or replaced by another at any point.
 */
final class Rollout {
    private static final int FOUNDERS = 3;

    private final Target target;
    private final Workload workload;
    private final Membership membership;
    private final Consumer<String> log;
    private boolean isMarkedFormed;

    /**
     * The desired state of the StatefulSet with the given name.
     *
     * @param partition pods with a lower number are not replaced
     */
    record Target(String name, int replicas, int partition) {
        String pod(int ordinal) {
            return name + "-" + ordinal;
        }

        /** Returns the number of the pod that runs a node, or -1 for a node outside the StatefulSet. */
        int ordinal(String node) {
            return node.matches(name + "-[0-9]{1,2}") ? Integer.parseInt(node.substring(name.length() + 1)) : -1;
        }
    }

    Rollout(Target target, Workload workload, Membership membership, Consumer<String> log) {
        this.target = target;
        this.workload = workload;
        this.membership = membership;
        this.log = log;
    }

    /** Takes the next step if it is safe, and returns whether the rollout is complete. */
    boolean step() throws IOException, InterruptedException {
        var state = workload.read();
        var pods = state.pods();
        if (pods.size() < target.replicas()) {
            workload.scale(target.replicas());
            log.accept("Scaled to " + target.replicas() + " pods");
            return false;
        }
        if (!isMarkedFormed && unready(pods.subList(0, FOUNDERS)).isEmpty()) {
            workload.markFormed();
            isMarkedFormed = true;
        }
        if (replaceBrokenPod(pods)) {
            return false;
        }
        var kept = pods.subList(0, target.replicas());
        if (!unready(kept).isEmpty()) {
            log.accept("Waiting for " + String.join(", ", unready(kept)) + " to be ready");
            return false;
        }
        if (removeLastNode(pods.size())) {
            return false;
        }
        if (state.isShrinking()) {
            log.accept("Waiting for the pods of removed nodes to stop");
            return false;
        }
        if (replaceReadyPod(kept)) {
            return false;
        }
        assignZones(kept);
        log.accept("The rollout is complete");
        return true;
    }

    private static List<String> unready(List<Pod> pods) {
        return pods.stream()
                .filter(pod -> pod.phase() != Phase.READY)
                .map(Pod::name)
                .toList();
    }

    /** These pods go first, because no other pod may be stopped, and the update may be what repairs them. */
    private boolean replaceBrokenPod(List<Pod> pods) throws IOException, InterruptedException {
        // The cluster counts a terminating pod as up to date until it has stopped. And while a new pod does not run,
        // the update may be broken, so a container that merely restarts must keep its old template.
        if (pods.stream()
                .anyMatch(pod -> pod.phase() == Phase.LEAVING || (pod.phase() == Phase.DOWN && !pod.isOutdated()))) {
            return false;
        }
        for (var pod : outdated(pods)) {
            if (pod.phase() == Phase.DOWN || (pod.phase() == Phase.UNREADY && canStop(pod))) {
                workload.delete(pod);
                log.accept("Replacing " + pod.name() + ", which is not ready");
                return true;
            }
        }
        return false;
    }

    private List<Pod> outdated(List<Pod> pods) {
        return pods.stream().skip(target.partition()).filter(Pod::isOutdated).toList();
    }

    private boolean canStop(Pod pod) throws InterruptedException {
        try {
            membership.requireCanStop(pod.name());
            return true;
        } catch (IOException refusal) {
            return false;
        }
    }

    /** The last node may have no pod, if the StatefulSet was scaled down by hand or installed again with fewer pods. */
    private boolean removeLastNode(int pods) throws IOException, InterruptedException {
        var nodes = membership.nodes();
        var last = nodes.stream().mapToInt(target::ordinal).reduce(pods - 1, Math::max);
        if (last < target.replicas()) {
            return false;
        }
        var node = target.pod(last);
        if (nodes.contains(node)) {
            log.accept("Draining " + node);
            membership.drain(node);
            // A drain can take hours, in which another node may fail or another rollout may begin.
            workload.read();
            membership.requireCanStop(node);
            membership.remove(node);
        }
        // A pod cannot join again with the data of a removed node.
        workload.deleteVolume(node);
        workload.scale(Math.min(pods, last));
        log.accept("Removed " + node + " and its volume");
        return true;
    }

    private boolean replaceReadyPod(List<Pod> pods) throws IOException, InterruptedException {
        var outdated = outdated(pods);
        if (outdated.isEmpty()) {
            return false;
        }
        // Leaders go last, so that a leadership does not move to a pod that has yet to restart.
        var leaders = membership.leaders();
        var pod = Collections.min(
                outdated,
                Comparator.<Pod>comparingInt(each -> Collections.frequency(leaders, each.name()))
                        .thenComparingInt(each -> -target.ordinal(each.name())));
        // The status of a pod lags behind, and a ready node may have fallen behind in one of its shards.
        membership.requireCanStop(pod.name());
        workload.evict(pod);
        log.accept("Replacing " + pod.name());
        return true;
    }

    private void assignZones(List<Pod> pods) throws IOException, InterruptedException {
        var zones = new HashMap<String, String>();
        for (var pod : pods) {
            workload.zone(pod).ifPresent(zone -> zones.put(pod.name(), zone));
        }
        if (!zones.isEmpty()) {
            membership.assignZones(zones);
        }
    }
}
