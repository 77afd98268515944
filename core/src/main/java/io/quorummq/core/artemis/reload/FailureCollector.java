/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.reload;

import io.quorummq.core.thread.CauseChain;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the steps of a reload and records those that fail, so that one declaration cannot block the others. */
final class FailureCollector {
    private static final Logger LOG = LoggerFactory.getLogger(FailureCollector.class);

    private final Set<String> failures = new LinkedHashSet<>();

    /** A change to the engine. */
    interface Step {
        void run() throws Exception;
    }

    /**
     * Runs a step.
     *
     * @param action completes the sentence "failed to", for example with "create queue orders"
     */
    void attempt(String action, Step step) {
        try {
            step.run();
        } catch (Exception e) {
            var failure = "failed to " + action + ": " + CauseChain.root(e).getMessage();
            if (failures.add(failure)) {
                LOG.warn("Failed to {}; the shard's next leader will try again", action, e);
            }
        }
    }

    List<String> failures() {
        return List.copyOf(failures);
    }
}
