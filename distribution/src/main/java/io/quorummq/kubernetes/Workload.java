/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.kubernetes;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The Kubernetes objects of one cluster. A method throws {@link IOException} if it has to be tried again later. */
interface Workload {
    /** Reads the StatefulSet and its pods. Throws while the StatefulSet is not that of this rollout. */
    State read() throws IOException, InterruptedException;

    /** Returns a number that rises with every change of the StatefulSet's specification. Throws while the StatefulSet is not that of this rollout. */
    long generation() throws IOException, InterruptedException;

    void scale(int replicas) throws IOException, InterruptedException;

    /** Deletes a pod regardless of the disruption budget, unless it has changed since it was read. */
    void delete(Pod pod) throws IOException, InterruptedException;

    /** Deletes a pod if the disruption budget allows it, and throws otherwise. */
    void evict(Pod pod) throws IOException, InterruptedException;

    /** Deletes the volume claim of a pod if there is one. Kubernetes keeps the volume until the pod is gone. */
    void deleteVolume(String pod) throws IOException, InterruptedException;

    /** Records that the cluster exists, so that a pod with an empty volume does not try to found it. */
    void markFormed() throws IOException, InterruptedException;

    /** Returns the zone of a pod's machine, or empty if zones are disabled. */
    Optional<String> zone(Pod pod) throws IOException, InterruptedException;

    /**
     * The state of the StatefulSet.
     *
     * @param pods one for each replica, in the order of their numbers
     * @param isShrinking whether pods with higher numbers still exist
     */
    record State(List<Pod> pods, boolean isShrinking) {}

    /** Thrown while the StatefulSet is missing or belongs to another rollout. */
    final class SupersededException extends IOException {

        private static final long serialVersionUID = 1;

        SupersededException(String message) {
            super(message);
        }
    }

    /** A pod. The machine is empty until it is scheduled, and the version is its {@code resourceVersion}. */
    record Pod(String name, Phase phase, boolean isOutdated, String machine, String version) {}

    /** How far a pod is from serving clients. */
    enum Phase {
        /** The pod does not exist or is terminating. */
        LEAVING,
        /** The container is not running, or has not passed its startup probe. */
        DOWN,
        /** The node runs, and may be voting. */
        UNREADY,
        READY
    }
}
