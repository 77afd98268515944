/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.queue.UnreadableKind;
import io.quorummq.core.queue.UnreadableStatus;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnreadableItemsTest {
    private final UnreadableItems items = new UnreadableItems(InstantSource.system());

    @Test
    void namesTheFirstItemsAndCountsEachOnce() {
        List.of("1", "2", "2", "3", "4", "5")
                .forEach(id -> items.report(UnreadableKind.MESSAGE, "orders", id, "bad\ntype"));

        items.clear(UnreadableKind.MESSAGE, "orders", "1");
        items.clear(UnreadableKind.MESSAGE, "orders", "never reported");

        assertThat(items.status())
                .map(UnreadableStatus::describe)
                .containsExactly(
                        "messages 2, 3, 4 and 1 more of queue orders (bad?type): run 'quorummq quarantine list orders'");
    }

    @Test
    void fullRegistryStillNamesAnotherQueue() {
        for (var id = 0; id <= UnreadableItems.ITEMS_MAX; id++) {
            items.report(UnreadableKind.MESSAGE, "orders", String.valueOf(id), "bad");
        }
        items.report(UnreadableKind.MESSAGE, "bills", "1", "bad");
        assertThat(items.status()).map(UnreadableStatus::count).containsExactly(UnreadableItems.ITEMS_MAX, 1);

        items.clear(UnreadableKind.MESSAGE, "orders");
        items.clear(UnreadableKind.MESSAGE, "bills", "1");

        assertThat(items.status()).isEmpty();
    }
}
