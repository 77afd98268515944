/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import io.quorummq.core.tenant.ConsumerLogins.Group;
import io.quorummq.core.tenant.NamePrefix;
import io.quorummq.core.tenant.NameRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the range of a tenant's names whose weight is nearest to a target, and that separates no login from the names
 * that it consumes. It tries ranges without any consumed name, and ranges that take logins along with all their names.
 */
final class RangeFinder {
    private final NavigableMap<String, Double> weights;
    private final List<Group> groups;

    /** Consecutive names that move together or not at all. */
    private record Block(String first, String last, double weight, boolean isPinned) {}

    private record Candidate(NameRange range, double weight) {}

    /**
     * Creates the finder.
     *
     * @param names the weight of each name that the tenant has on this shard
     */
    RangeFinder(Map<String, Double> names, List<Group> groups) {
        this.groups = groups;
        weights = new TreeMap<>(names);
        // A login's names bound a range even if no such queue exists at the moment.
        groups.stream().flatMap(RangeFinder::namesOf).forEach(name -> weights.putIfAbsent(name, 0.0));
    }

    private static Stream<String> namesOf(Group group) {
        return Stream.concat(
                Stream.concat(group.near().stream(), group.names().stream()),
                group.prefixes().stream().map(NamePrefix::value));
    }

    /** Returns the best range that lies within one of the given ranges. */
    Optional<NameRange> nearest(double target, List<NameRange> own) {
        var atHome = groups.stream().filter(group -> !canMove(group)).toList();
        return Stream.of(blocks(consumedBy(groups), Map.of()), blocks(consumedBy(atHome), spans()))
                .flatMap(blocks -> own.stream().flatMap(within -> nearest(target, within, blocks).stream()))
                .filter(found -> groups.stream().noneMatch(group -> group.isSeparatedBy(found.range())))
                .min(Comparator.comparingDouble(found -> Math.abs(found.weight() - target)))
                .map(Candidate::range);
    }

    private static boolean canMove(Group group) {
        return group.near().isPresent() && !group.isTiedToShard();
    }

    private Set<String> consumedBy(List<Group> logins) {
        var names = new HashSet<String>();
        logins.stream().flatMap(RangeFinder::namesOf).forEach(names::add);
        logins.stream()
                .flatMap(group -> group.prefixes().stream())
                .distinct()
                .forEach(prefix -> names.addAll(matching(prefix).keySet()));
        return names;
    }

    private NavigableMap<String, Double> matching(NamePrefix prefix) {
        return weights.subMap(prefix.value(), true, prefix.value() + Character.MAX_VALUE, true);
    }

    /** Maps the first name of each login that can move to its last. */
    private Map<String, String> spans() {
        var spans = new HashMap<String, String>();
        for (var group : groups) {
            if (canMove(group)) {
                var ends =
                        group.prefixes().stream().map(prefix -> matching(prefix).lastKey());
                var names = Stream.concat(namesOf(group), ends).toList();
                spans.merge(Collections.min(names), Collections.max(names), RangeFinder::later);
            }
        }
        return spans;
    }

    private static String later(String one, String other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    private List<Block> blocks(Set<String> pinned, Map<String, String> spans) {
        var blocks = new ArrayList<Block>();
        weights.forEach((name, weight) -> {
            var block = new Block(name, spans.getOrDefault(name, name), weight, pinned.contains(name));
            if (!blocks.isEmpty() && name.compareTo(blocks.getLast().last()) <= 0) {
                var open = blocks.removeLast();
                block = new Block(
                        open.first(),
                        later(open.last(), block.last()),
                        open.weight() + weight,
                        open.isPinned() || block.isPinned());
            }
            blocks.add(block);
        });
        return blocks;
    }

    /** Slides a window over the blocks. Of equal windows the last wins, so that it tends to leave one range behind. */
    private Optional<Candidate> nearest(double target, NameRange within, List<Block> blocks) {
        var best = Optional.<Candidate>empty();
        var start = 0;
        var weight = 0.0;
        for (var end = 0; end < blocks.size(); end++) {
            var block = blocks.get(end);
            if (block.isPinned() || !within.contains(block.first()) || !within.contains(block.last())) {
                start = end + 1;
                weight = 0;
                continue;
            }
            weight += block.weight();
            while (start < end && weight - blocks.get(start).weight() / 2 >= target) {
                weight -= blocks.get(start++).weight();
            }
            if (best.isEmpty()
                    || Math.abs(weight - target) <= Math.abs(best.get().weight() - target)) {
                var next = Optional.ofNullable(weights.higherKey(block.last())).filter(within::contains);
                var range = new NameRange(blocks.get(start).first(), next.or(within::to));
                best = Optional.of(new Candidate(range, weight));
            }
        }
        return best;
    }
}
