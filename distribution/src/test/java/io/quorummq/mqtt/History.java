/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The steps of a scenario on one broker, with the packets that arrived and the first deviation of each kind. */
final class History {
    private static final int NOTES_PER_STEP_MAX = 16;

    private final List<String> lines = new ArrayList<>();
    private final Map<String, Finding> findings = new LinkedHashMap<>();
    private final List<Object> steps = new ArrayList<>();
    private int notes;
    private boolean isAborted;

    void begin(Object step) {
        steps.add(step);
        lines.add(steps.size() + ". " + step);
        notes = 0;
    }

    void note(String text) {
        if (++notes <= NOTES_PER_STEP_MAX) {
            lines.add("      " + text + (notes == NOTES_PER_STEP_MAX ? " ..." : ""));
        }
    }

    void add(Deviation deviation) {
        findings.computeIfAbsent(deviation.rule(), rule -> new Finding(deviation, steps.size(), List.copyOf(lines)));
    }

    void abort(Deviation deviation) {
        add(deviation);
        isAborted = true;
    }

    /** Returns the steps and interruptions so far. */
    List<Object> steps() {
        return steps;
    }

    boolean isAborted() {
        return isAborted;
    }

    List<Finding> findings() {
        return List.copyOf(findings.values());
    }

    /** Describes the broker's results up to and including the step. */
    String verdictAt(int step) {
        var earlier = findings.values().stream()
                .filter(finding -> finding.step() <= step)
                .map(finding -> "step " + finding.step() + ": " + finding.deviation())
                .toList();
        return earlier.isEmpty() ? "as specified" : String.join("; ", earlier);
    }

    /** A deviation with all that preceded it. */
    record Finding(Deviation deviation, int step, List<String> lines) {}
}
