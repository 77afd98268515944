/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests when a list is read again. */
final class ListCacheTest {
    private static final List<String> KEY = List.of("key");

    private final ListCache cache = new ListCache();

    @Test
    void listIsSharedOnlyWithinItsScope() {
        cache.within(List.of("a")).get(KEY, () -> List.of(1));

        assertThat(cache.within(List.of("a")).get(KEY, () -> List.of(2))).containsExactly(1);
        assertThat(cache.within(List.of("b")).get(KEY, () -> List.of(3))).containsExactly(3);
    }

    @Test
    void listThatChangedWhileItWasReadIsNotKept() {
        cache.get(KEY, () -> {
            cache.invalidate();
            return List.of(1);
        });

        assertThat(cache.get(KEY, () -> List.of(2))).containsExactly(2);
    }

    @Test
    void cacheIsEmptiedAtEachOfItsLimits() {
        cache.get(KEY, () -> List.of(1));
        IntStream.range(0, ListCache.LISTS_MAX).forEach(other -> cache.get(List.of(other), List::of));
        assertThat(cache.get(KEY, () -> List.of(2))).containsExactly(2);

        cache.get(List.of("long"), () -> Collections.nCopies(ListCache.WEIGHT_MAX, 0));
        assertThat(cache.get(KEY, () -> List.of(3))).containsExactly(3);

        cache.get(List.of("k".repeat(ListCache.WEIGHT_MAX)), List::of);
        assertThat(cache.get(KEY, () -> List.of(4))).containsExactly(4);
    }
}
