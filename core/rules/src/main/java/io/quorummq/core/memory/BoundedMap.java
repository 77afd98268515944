/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.memory;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Creates synchronized maps that evict an entry when they exceed their capacity. */
public final class BoundedMap {
    private BoundedMap() {}

    /** Returns a map that evicts the entry that was added first. */
    public static <K, V> Map<K, V> fifo(int capacity) {
        return create(capacity, false, key -> {});
    }

    /** Returns a map that evicts the least recently used entry. */
    public static <K, V> Map<K, V> lru(int capacity) {
        return lru(capacity, key -> {});
    }

    /** Works like {@link #lru(int)}, and reports each evicted key while it holds the map's lock. */
    public static <K, V> Map<K, V> lru(int capacity, Consumer<K> onEviction) {
        return create(capacity, true, onEviction);
    }

    private static <K, V> Map<K, V> create(int capacity, boolean isAccessOrder, Consumer<K> onEviction) {
        return Collections.synchronizedMap(new LinkedHashMap<>(4, 0.75f, isAccessOrder) {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
                var isFull = size() > capacity;
                if (isFull) {
                    onEviction.accept(eldest.getKey());
                }
                return isFull;
            }
        });
    }
}
