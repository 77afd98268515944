/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.Page;
import io.quorummq.rest.json.JsonValues;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Builds one page of a list from the sorted lists of a tenant's shards.
 *
 * <p>For a page near the start, each shard returns all its items up to the end of the page. That would be too many for
 * a page deep in a long list, so each shard first returns evenly spaced samples. They show how many of its items
 * certainly precede the page, and the second round skips those. The number of transferred items therefore grows only
 * with the square root of the offset.
 *
 * @param list the member that holds the items
 * @param total the member that holds the number of items on all pages
 * @param order the order of each shard's list; equal items of different shards are ordered by shard
 */
public record ListMerger(String list, String total, Comparator<Map<String, Object>> order, int offset, int limit) {
    private static final int UNSAMPLED_OFFSET_MAX = 200;

    /** Returns the order of a text member, ignoring case. */
    public static Comparator<Map<String, Object>> byName(String member) {
        return Comparator.comparing(item -> text(item, member), String.CASE_INSENSITIVE_ORDER);
    }

    /** Returns the order of {@link Page#following} for the {@linkplain Pagination#key key} of these members. */
    public static Comparator<Map<String, Object>> byKey(String... members) {
        return Comparator.comparing(item -> Pagination.key(
                Stream.of(members).map(member -> text(item, member)).toList()));
    }

    /** Returns the ascending order of a numeric member. */
    public static Comparator<Map<String, Object>> byNumber(String member) {
        return Comparator.comparingLong(item -> number(item, member));
    }

    public static long number(Map<String, Object> members, String name) {
        return ((Number) Objects.requireNonNull(members.get(name), name)).longValue();
    }

    private static String text(Map<String, Object> members, String name) {
        return (String) Objects.requireNonNull(members.get(name), name);
    }

    /** Asks the shards and returns the page, together with the {@linkplain ReplyMerger#totals totals} of their replies. */
    public CompletionStage<Reply> merge(ReplyMerger.Shards shards) {
        if (offset <= UNSAMPLED_OFFSET_MAX) {
            return shards.ask(shard -> new Page.Window(0, offset + limit)).thenApply(parts -> page(parts, offset));
        }
        var stride = Math.max(2, (int) (Math.sqrt(offset) / shards.count()));
        return shards.ask(shard -> new Page.Window(0, offset / stride, stride))
                .thenCompose(samples -> mergeAfter(samples, stride, shards));
    }

    private CompletionStage<Reply> mergeAfter(
            SortedMap<Integer, Map<String, Object>> samples, int stride, ReplyMerger.Shards shards) {
        if (offset >= number(ReplyMerger.totals(samples.values()), total)) {
            return CompletableFuture.completedStage(page(samples, offset));
        }
        // Up to stride - 1 items of each other shard may precede a sample without being represented by an earlier one.
        var certain = Math.max(0, offset - (samples.size() - 1) * (stride - 1)) / stride;
        var skipped = new HashMap<Integer, Integer>();
        sorted(samples).limit(certain).forEach(sample -> skipped.merge(sample.shard(), stride, Integer::sum));
        var rest =
                offset - skipped.values().stream().mapToInt(Integer::intValue).sum();
        return shards.ask(shard -> new Page.Window(skipped.getOrDefault(shard, 0), rest + limit))
                // A split between the two rounds has moved items that the samples counted.
                .thenCompose(parts -> parts.size() == samples.size()
                        ? CompletableFuture.completedStage(page(parts, rest))
                        : merge(shards));
    }

    private Reply page(SortedMap<Integer, Map<String, Object>> parts, int skipped) {
        var members = ReplyMerger.totals(parts.values());
        members.put(
                list,
                sorted(parts).skip(skipped).limit(limit).map(Item::members).toList());
        return Reply.of(members);
    }

    /** The sort is stable, so equal items keep the order of their shards and their order within a shard. */
    private Stream<Item> sorted(SortedMap<Integer, Map<String, Object>> parts) {
        return parts.entrySet().stream()
                .flatMap(part ->
                        JsonValues.objects(part.getValue(), list).stream().map(item -> new Item(part.getKey(), item)))
                .sorted(Comparator.comparing(Item::members, order));
    }

    private record Item(int shard, Map<String, Object> members) {}
}
