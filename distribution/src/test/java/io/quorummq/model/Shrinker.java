/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Reduces a failed scenario and its disruptions to those that the failure needs. */
record Shrinker(Runner runner) {
    /** Each attempt starts a cluster, and may have to wait for a missing message. */
    private static final int ATTEMPTS_MAX = 12;

    /** Returns a round with one scenario that still fails, which is the given one if no simpler one does. */
    Round shrink(Round round, Scenario failed) throws Exception {
        var smallest = round.with(List.of(failed));
        var candidates = new ArrayDeque<>(List.of(simplerScenarios(smallest)));
        candidates.addAll(smallest.simplifications());
        for (var attempt = 0; attempt < ATTEMPTS_MAX && !candidates.isEmpty(); attempt++) {
            var candidate = candidates.remove();
            var failures = candidate.scenarios().isEmpty() ? Set.<Scenario>of() : runner.failuresOf(candidate);
            var simplest =
                    candidate.scenarios().stream().filter(failures::contains).findFirst();
            if (simplest.isPresent()) {
                smallest = candidate.with(List.of(simplest.get()));
                candidates.clear();
                candidates.addAll(smallest.simplifications());
                candidates.add(simplerScenarios(smallest));
            }
        }
        return smallest;
    }

    /** Returns a round with the scenarios that are up to three simplifications away, the simplest first. */
    private static Round simplerScenarios(Round round) {
        var found = new LinkedHashSet<>(round.scenarios());
        for (var depth = 0; depth < (round.scenarios().get(0).size().isHuge() ? 1 : 3); depth++) {
            List.copyOf(found).forEach(scenario -> found.addAll(scenario.simplifications()));
        }
        found.removeAll(round.scenarios());
        found.removeIf(scenario -> !new ScenarioRules(round, scenario).allow());
        var simplestFirst = new ArrayList<>(found);
        Collections.reverse(simplestFirst);
        return round.with(simplestFirst);
    }

    /** Runs a round on a new cluster. */
    interface Runner {
        Set<Scenario> failuresOf(Round round) throws Exception;
    }
}
