/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Scenarios that run side by side on one cluster, so that they share the cost of its disruptions.
 *
 * @param isOwnTenant whether they use another tenant than the default one
 * @param disruptions one for each step but the last
 */
record Round(boolean isOwnTenant, List<Disruption> disruptions, List<Scenario> scenarios) {
    Round with(List<Scenario> others) {
        return new Round(isOwnTenant, disruptions, others);
    }

    /** Returns the rounds that have one disruption less. */
    List<Round> simplifications() {
        return IntStream.range(0, disruptions.size())
                .filter(step -> disruptions.get(step) != Disruption.NONE)
                .mapToObj(step -> {
                    var fewer = new ArrayList<>(disruptions);
                    fewer.set(step, Disruption.NONE);
                    return new Round(isOwnTenant, fewer, scenarios);
                })
                .toList();
    }

    /** Returns every two things that meet in the scenario when it runs in this round. */
    Set<String> pairsOf(Scenario scenario) {
        var traits = new ArrayList<>(scenario.traits());
        disruptions.stream().filter(any -> any != Disruption.NONE).forEach(disruption -> traits.add(disruption.name()));
        var pairs = new HashSet<String>();
        for (var one : scenario.traits()) {
            traits.stream()
                    .filter(other -> !other.equals(one))
                    .forEach(other -> pairs.add(one.compareTo(other) < 0 ? one + " + " + other : other + " + " + one));
        }
        return pairs;
    }

    @Override
    public String toString() {
        return (isOwnTenant ? "a tenant" : "the default tenant") + " with " + disruptions;
    }
}
