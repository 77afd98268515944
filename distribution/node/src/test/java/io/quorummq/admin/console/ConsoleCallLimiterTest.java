/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ConsoleCallLimiterTest {
    private final ConsoleCallLimiter slots = new ConsoleCallLimiter();

    @Test
    void greedyUsersLeaveSlotsForOthers() {
        assertThat(Stream.of("a", "b", "c", "d", "e").map(this::takeAll)).containsExactly(16, 12, 9, 7, 5);
    }

    @Test
    void releasedSlotCanBeAcquiredAgain() {
        takeAll("a");

        slots.release("a");

        assertThat(takeAll("a")).isOne();
    }

    private int takeAll(String user) {
        var taken = 0;
        while (catchThrowable(() -> slots.acquire(user)) == null) {
            taken++;
        }
        return taken;
    }
}
