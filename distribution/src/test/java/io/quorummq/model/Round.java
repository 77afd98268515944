/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Scenarios that run side by side on one cluster, so that they share the cost of its disruptions.
 *
 * @param isOwnTenant whether they use another tenant than the default one
 * @param disruptions one for each step but the last
 */
record Round(boolean isOwnTenant, List<Disruption> disruptions, List<Scenario> scenarios) {
    private static final long HASH_FACTOR = 0x9E3779B97F4A7C15L;

    Round with(List<Scenario> others) {
        return new Round(isOwnTenant, disruptions, others);
    }

    boolean recreatesTenant() {
        return disruptions.contains(Disruption.RECREATED_TENANT);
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

    /** Returns a hash of every three things that meet in the scenario, including their zones and their timing. */
    LongStream triplesOf(Scenario scenario) {
        var zones = scenario.zones();
        var links = scenario.links();
        var traits = new TreeSet<>(scenario.traits());
        traits.add("sent " + zones.substring(0, 2));
        for (var link = 0; link < links.size(); link++) {
            traits.add(links.get(link) + " " + zones.substring(link + 1, link + 3));
        }
        traits.add(disruptions.get(0) + " between the sends");
        var hashes = traits.stream().mapToLong(String::hashCode).toArray();
        var triples = LongStream.builder();
        for (var one = 0; one < hashes.length; one++) {
            for (var two = 0; two < one; two++) {
                for (var three = 0; three < two; three++) {
                    triples.add((hashes[one] * HASH_FACTOR + hashes[two]) * HASH_FACTOR + hashes[three]);
                }
            }
        }
        return triples.build();
    }

    @Override
    public String toString() {
        return (isOwnTenant ? "a tenant" : "the default tenant") + " with " + disruptions;
    }
}
