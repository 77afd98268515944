/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of a tenant's names that have left its home shard, each with its shard. Names only ever move to a new
 * shard, so of two shards that are named for a name, the one with the higher number is the more recent. Immutable.
 */
public final class NameRanges {
    private static final int HOME = -1;

    /** The ranges of a tenant that is entirely on its home shard. */
    public static final NameRanges NONE = new NameRanges(new TreeMap<>(Collections.singletonMap("", HOME)));

    /** The shard of the names from each key up to the next one. The first key is empty, and neighbors differ. */
    private final NavigableMap<String, Integer> starts;

    /** A range and the shard that has it. */
    public record Part(NameRange range, int shard) {}

    private NameRanges(NavigableMap<String, Integer> starts) {
        this.starts = starts;
    }

    public boolean isEmpty() {
        return starts.size() == 1 && shardAt("") == HOME;
    }

    /** Returns the shard that has a tenant-relative name. */
    public int shardOf(String name, int home) {
        var shard = isEmpty() ? HOME : shardAt(NameRange.keyOf(name));
        return shard == HOME ? home : shard;
    }

    private int shardAt(String key) {
        return Objects.requireNonNull(starts.floorEntry(key)).getValue();
    }

    /** Returns the home and the shards of all ranges, in ascending order. */
    public Set<Integer> shards(int home) {
        var shards = new TreeSet<>(starts.values());
        shards.remove(HOME);
        shards.add(home);
        return Collections.unmodifiableSet(shards);
    }

    /** Returns the ranges that a shard has, in order. The home has the gaps between the other shards' ranges. */
    public List<NameRange> of(int shard, int home) {
        return all().stream()
                .filter(part -> (part.shard() == HOME ? home : part.shard()) == shard)
                .map(Part::range)
                .toList();
    }

    /** Returns the ranges that have left the home, in order. */
    public List<Part> parts() {
        return all().stream().filter(part -> part.shard() != HOME).toList();
    }

    private List<Part> all() {
        var parts = new ArrayList<Part>();
        starts.forEach((from, shard) ->
                parts.add(new Part(new NameRange(from, Optional.ofNullable(starts.higherKey(from))), shard)));
        return parts;
    }

    /** Returns a copy in which the shard has the range, except for names that have already moved to a newer shard. */
    public NameRanges with(NameRange range, int shard) {
        if (shard < 0) {
            throw new IllegalArgumentException("the shard of the " + range + " is " + shard + "; allowed: 0 or more");
        }
        var bounds = new TreeSet<>(starts.keySet());
        bounds.add(range.from());
        range.to().ifPresent(bounds::add);
        var changed = new TreeMap<String, Integer>();
        var previous = Integer.MIN_VALUE;
        for (var start : bounds) {
            var isInRange = range.encloses(new NameRange(start, Optional.ofNullable(bounds.higher(start))));
            var owner = isInRange ? Math.max(shard, shardAt(start)) : shardAt(start);
            if (owner != previous) {
                changed.put(start, owner);
            }
            previous = owner;
        }
        return new NameRanges(changed);
    }

    /** Returns a copy that also reflects the splits that the other ranges reflect. */
    public NameRanges merge(NameRanges other) {
        var merged = this;
        for (var part : other.parts()) {
            merged = merged.with(part.range(), part.shard());
        }
        return merged;
    }

    /** Returns the stored form, such as {@code a~c:2,orders~ordert:1}. It has no spaces, and is empty for {@link #NONE}. */
    public String text() {
        return parts().stream()
                .map(part -> part.range().text() + ":" + part.shard())
                .collect(Collectors.joining(","));
    }

    /** Parses the form that {@link #text} returns, or throws {@link IllegalArgumentException}. */
    public static NameRanges parse(String text) {
        var ranges = NONE;
        for (var part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            var colon = part.indexOf(':');
            if (colon < 0) {
                throw new IllegalArgumentException("a range of names has no shard");
            }
            ranges =
                    ranges.with(NameRange.parse(part.substring(0, colon)), Integer.parseInt(part.substring(colon + 1)));
        }
        return ranges;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NameRanges ranges && starts.equals(ranges.starts);
    }

    @Override
    public int hashCode() {
        return starts.hashCode();
    }

    @Override
    public String toString() {
        return text();
    }
}
