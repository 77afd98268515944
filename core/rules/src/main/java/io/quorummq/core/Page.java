/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One page of results from a CMQ list action.
 *
 * @param total the number of matching items across all pages
 */
public record Page<T>(int total, List<T> items) {
    /** Copies the list. */
    public Page {
        items = List.copyOf(items);
    }

    /** Returns the same page with converted items. */
    public <R> Page<R> map(Function<T, R> converter) {
        return new Page<>(total, items.stream().map(converter).toList());
    }

    /** Returns the items whose keys follow the given one, sorted by key. */
    public static <T> List<T> following(String after, List<T> all, Function<T, String> key) {
        return all.stream()
                .filter(item -> key.apply(item).compareTo(after) > 0)
                .sorted(Comparator.comparing(key))
                .toList();
    }

    /**
     * A selection of up to {@code limit} items of a list: the last one of every {@code stride} items after the offset.
     * Shards ask each other for windows in order to merge their lists.
     */
    public record Window(int offset, int limit, int stride) {
        /** Creates the window of consecutive items. */
        public Window(int offset, int limit) {
            this(offset, limit, 1);
        }

        public <T> List<T> of(List<T> all) {
            var items = new ArrayList<T>();
            for (var i = (long) offset + stride - 1; i < all.size() && items.size() < limit; i += stride) {
                items.add(all.get((int) i));
            }
            return items;
        }
    }

    /**
     * The filter and range that a caller requests from a list action.
     *
     * @param searchWord a case-insensitive substring of the name, or empty to match all items
     * @param after if present, only the names that follow this one match, in the order of {@link String#compareTo}
     * @param window if present, selects the items instead of the offset and the limit
     */
    public record Query(String searchWord, int offset, int limit, Optional<String> after, Optional<Window> window) {
        private static final int LIMIT_DEFAULT = 20;
        private static final int LIMIT_MAX = 50;

        /** Rejects a negative offset, or a limit outside 1 to 50, with error 4000/10350. */
        public Query {
            if (offset < 0) {
                throw CmqError.OUT_OF_RANGE.because("offset", offset, "0 or more");
            }
            if (limit < 1 || limit > LIMIT_MAX) {
                throw CmqError.OUT_OF_RANGE.because("limit", limit, "1 to " + LIMIT_MAX);
            }
        }

        public Query(String searchWord, int offset, int limit, Optional<String> after) {
            this(searchWord, offset, limit, after, Optional.empty());
        }

        /** Creates a query that keeps the order of the list. */
        public Query(String searchWord, int offset, int limit) {
            this(searchWord, offset, limit, Optional.empty());
        }

        /** Creates a query that uses CMQ's defaults for omitted values: offset 0 and limit 20. */
        public static Query of(String searchWord, OptionalInt offset, OptionalInt limit) {
            return new Query(searchWord, offset.orElse(0), limit.orElse(LIMIT_DEFAULT));
        }

        /** Filters the complete list and returns the requested page. */
        public <T> Page<T> of(List<T> all, Function<T, String> name) {
            return pageOf(matches(all, name), name);
        }

        /** Works like {@link #of(List, Function)}, but reads and filters the list only if the cache lacks the result. */
        public <T> Page<T> of(ListCache cache, Supplier<List<T>> all, Function<T, String> name) {
            return pageOf(cache.get(List.of(searchWord, after.isPresent()), () -> matches(all.get(), name)), name);
        }

        private <T> List<T> matches(List<T> all, Function<T, String> name) {
            var word = searchWord.toLowerCase(Locale.ROOT);
            var matches = all.stream()
                    .filter(one -> name.apply(one).toLowerCase(Locale.ROOT).contains(word));
            return (after.isPresent() ? matches.sorted(Comparator.comparing(name)) : matches).toList();
        }

        private <T> Page<T> pageOf(List<T> matches, Function<T, String> name) {
            var rest = matches.subList(
                    after.map(key -> firstAfter(key, matches, name)).orElse(0), matches.size());
            return new Page<>(
                    rest.size(), window.orElse(new Window(offset, limit)).of(rest));
        }

        private static <T> int firstAfter(String key, List<T> sorted, Function<T, String> name) {
            var low = 0;
            var high = sorted.size();
            while (low < high) {
                var middle = (low + high) >>> 1;
                if (name.apply(sorted.get(middle)).compareTo(key) > 0) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
            return low;
        }
    }
}
