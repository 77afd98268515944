/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What happens to a few messages. They are sent in two steps, each feature that needs a client takes one more, and the
 * last step receives them.
 *
 * @param zones one letter for the producer's login and one for each destination, which decides its shard
 * @param removalStep the step after which the queue that holds the messages is cleared or recreated
 * @param seed decides the exact sizes
 */
record Scenario(
        Protocol sender,
        Protocol receiver,
        Size size,
        Set<Flag> flags,
        List<Feature> features,
        String zones,
        Removal removal,
        int removalStep,
        long seed) {
    static final int FEATURES_MAX = 3;
    static final int SEND_STEPS = 2;
    static final int STEPS = SEND_STEPS + FEATURES_MAX + 1;

    /** The properties of a send. */
    enum Flag {
        BINARY,
        NON_PERSISTENT,
        TRANSACTED
    }

    /** What happens to the queue that holds the messages. */
    enum Removal {
        NONE,
        CLEAR,
        RECREATE
    }

    boolean has(Feature... any) {
        return Stream.of(any).anyMatch(features::contains);
    }

    boolean has(Flag flag) {
        return flags.contains(flag);
    }

    boolean hasSubscriber() {
        return features.stream().anyMatch(feature -> feature.kind() == Feature.Kind.SUBSCRIBER);
    }

    /** Returns the features that connect the destinations: the first leads from destination 0 to destination 1. */
    List<Feature> links() {
        return features.stream().filter(Feature::leadsToNextDestination).toList();
    }

    Optional<Feature> lastLink() {
        return links().stream().reduce((earlier, later) -> later);
    }

    /** Returns whether one of these links leads to the last destination. */
    boolean endsWith(Feature... any) {
        return lastLink().filter(List.of(any)::contains).isPresent();
    }

    /** Returns the state of the last destination, unless it is an ordinary one. */
    Optional<Feature> target() {
        return features.stream()
                .filter(feature -> feature.kind() == Feature.Kind.TARGET)
                .findAny();
    }

    boolean hasFullTarget() {
        return has(Feature.DROPPING_TARGET, Feature.FULL_TARGET);
    }

    /** Returns the color that a filtered target takes. A consumer cannot get past a dead letter that stays, so all stay. */
    String acceptedColor() {
        return endsWith(Feature.DEAD_LETTER) ? "blue" : "red";
    }

    /** Returns the zone from which the messages reach the last destination, and the zone of that destination. */
    String lastZones() {
        return zones.substring(zones.length() - 2);
    }

    /** Returns the features that take one step each. */
    List<Feature> clientSteps() {
        return features.stream().filter(Feature::needsClient).toList();
    }

    /** Returns the destination at which the messages rest after the given step. */
    int restingPlace(int step) {
        var place = 0;
        var steps = Math.max(0, step + 1 - SEND_STEPS);
        for (var feature : features) {
            if (feature.needsClient() && steps-- == 0) {
                break;
            }
            place += feature.leadsToNextDestination() ? 1 : 0;
        }
        return place;
    }

    /** Returns the first destination that is a queue, if there is one. */
    int firstQueue() {
        var place = 0;
        while (place < links().size() && Set.of(Feature.DIVERT, Feature.TOPIC).contains(links().get(place))) {
            place++;
        }
        return place;
    }

    boolean isTopic(int place) {
        return place < links().size() ? links().get(place) == Feature.TOPIC : hasSubscriber();
    }

    /** Returns whether the manual promises that the messages arrive in the order in which they were sent. */
    boolean isOrdered() {
        return !has(Feature.SHORT_DELAY, Feature.LONG_DELAY, Feature.EXPIRY, Feature.PUSH)
                && (has(Feature.ORDERED_GROUP) || !has(Feature.SHORT_RELEASE, Feature.LONG_RELEASE));
    }

    /** Returns the names of everything that this scenario combines. */
    List<String> traits() {
        var traits = new ArrayList<>(List.of("from " + sender, "to " + receiver, "size " + size, "removal " + removal));
        flags.forEach(flag -> traits.add(flag.name()));
        features.forEach(feature -> traits.add(feature.name()));
        for (var link = 0; link < links().size(); link++) {
            var ends = zones.substring(link + 1, link + 3);
            traits.add(links().get(link)
                    + (ends.charAt(0) == ends.charAt(1) ? " within a zone" : " from zone " + ends.charAt(0)));
        }
        target().ifPresent(state ->
                traits.add(state + " of " + lastLink().map(Feature::name).orElse("a send")));
        return traits;
    }

    /** Returns the scenarios that differ from this one by one simplification. */
    List<Scenario> simplifications() {
        var simpler = new LinkedHashSet<Scenario>();
        for (var feature : features) {
            var fewer = features.stream().filter(other -> other != feature).toList();
            var link = links().indexOf(feature);
            // Without a link, either of its two destinations can go.
            for (var dropped : link < 0 ? List.of(zones.length()) : List.of(link + 1, link + 2)) {
                var left = new StringBuilder(zones).delete(dropped, dropped + 1).toString();
                simpler.add(new Scenario(sender, receiver, size, flags, fewer, left, removal, removalStep, seed));
            }
        }
        for (var flag : flags) {
            var fewer = new TreeSet<>(flags);
            fewer.remove(flag);
            simpler.add(new Scenario(sender, receiver, size, fewer, features, zones, removal, removalStep, seed));
        }
        var oneZone = "a".repeat(zones.length());
        simpler.addAll(List.of(
                new Scenario(sender, receiver, size, flags, features, zones, Removal.NONE, 0, seed),
                new Scenario(sender, receiver, size, flags, features, oneZone, removal, removalStep, seed),
                new Scenario(sender, receiver, Size.SMALL, flags, features, zones, removal, removalStep, seed),
                new Scenario(Protocol.CORE, receiver, size, flags, features, zones, removal, removalStep, seed),
                new Scenario(sender, Protocol.CORE, size, flags, features, zones, removal, removalStep, seed)));
        simpler.remove(this);
        return List.copyOf(simpler);
    }

    @Override
    public String toString() {
        return "%s sends %s %s through %s to %s, in zones %s%s"
                .formatted(
                        sender,
                        size,
                        flags,
                        features,
                        receiver,
                        zones,
                        removal == Removal.NONE ? "" : ", " + removal + " after step " + removalStep);
    }
}
