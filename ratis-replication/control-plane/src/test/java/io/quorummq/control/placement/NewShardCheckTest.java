/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

final class NewShardCheckTest {
    @Test
    void everyShardNeedsAPartOfTheHeapUnlessThereIsOnlyOne() {
        assertThat(NewShardCheck.heapShortage(new MemoryBudget(256 << 20), 4)).isEmpty();
        assertThat(NewShardCheck.heapShortage(new MemoryBudget(48 << 20), 1)).isEmpty();
        assertThat(NewShardCheck.heapShortage(new MemoryBudget(256 << 20), 5).orElseThrow())
                .startsWith("the heap is 256 MB; allowed for 5 shards: at least 320 MB");
    }
}
