/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Keeps filtered and sorted lists until it is invalidated, so that a page costs no more than its own items. Keys must have
 * value semantics. Thread-safe.
 */
public final class ListCache {
    /** A cache that would exceed either limit is emptied. */
    static final int LISTS_MAX = 64;

    /** The items of all lists and the characters of their keys. */
    static final int WEIGHT_MAX = 250_000;

    private final AtomicReference<Generation> current;
    private final List<?> scope;

    /** The lists since the last invalidation. */
    private record Generation(Map<Object, List<?>> lists, AtomicLong weight) {
        Generation() {
            this(new ConcurrentHashMap<>(), new AtomicLong());
        }
    }

    public ListCache() {
        this(new AtomicReference<>(new Generation()), List.of());
    }

    private ListCache(AtomicReference<Generation> current, List<?> scope) {
        this.current = current;
        this.scope = scope;
    }

    /** Returns a view that shares its lists only with the views of an equal scope, such as those of one caller. */
    public ListCache within(List<?> inner) {
        return new ListCache(current, List.of(scope, inner));
    }

    /** Returns the list with this key, which is read if necessary. The key must determine the type of the items. */
    @SuppressWarnings("unchecked")
    public <T> List<T> get(List<?> key, Supplier<List<T>> reader) {
        var scoped = List.of(scope, key);
        // A list that is invalidated while it is being read goes into a generation that nobody uses any more.
        var generation = Objects.requireNonNull(current.get());
        var known = generation.lists().get(scoped);
        if (known != null) {
            return (List<T>) known;
        }
        var list = List.copyOf(reader.get());
        var weight = generation
                .weight()
                .addAndGet((long) list.size() + scoped.toString().length());
        if (weight > WEIGHT_MAX || generation.lists().size() >= LISTS_MAX) {
            invalidate();
        } else {
            generation.lists().put(scoped, list);
        }
        return list;
    }

    /** Discards the lists of all scopes. Must be called after a change has become visible to the readers. */
    public void invalidate() {
        current.set(new Generation());
    }
}
