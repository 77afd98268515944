/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.kubernetes;

import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Runs a {@link Rollout} at startup and after every change of the StatefulSet. In between it reads only the StatefulSet,
 * because a step starts processes and queries the cluster.
 */
final class RolloutController {
    private static final long NONE = -1;

    private final Rollout rollout;
    private final Workload workload;
    private final Consumer<String> log;
    private long completedGeneration = NONE;

    RolloutController(Rollout rollout, Workload workload, Consumer<String> log) {
        this.rollout = rollout;
        this.workload = workload;
        this.log = log;
    }

    /** Takes a step if one is due, and returns whether the last known state of the StatefulSet is rolled out. */
    boolean reconcile() throws InterruptedException {
        try {
            var generation = workload.generation();
            if (generation != completedGeneration) {
                completedGeneration = NONE;
                if (rollout.step()) {
                    completedGeneration = generation;
                }
            }
        } catch (IOException e) {
            if (e instanceof Workload.SupersededException) {
                completedGeneration = NONE;
            }
            log.accept("Will retry: " + Objects.toString(e.getMessage(), e.toString()));
        }
        return completedGeneration != NONE;
    }
}
