/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.rest.api.Problem;
import io.quorummq.rest.api.ProblemType;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the number of concurrent console calls. A user gets another slot only while holding fewer than a third of the
 * number of free slots. One user therefore holds at most a quarter of all slots, and several users together still leave
 * slots for another user.
 */
final class ConsoleCallLimiter {
    private static final int SLOTS = 64;
    private static final int FREE_PER_HELD = 3;

    private final Map<String, Integer> heldByUser = new HashMap<>();
    private int free = SLOTS;

    /**
     * Acquires a slot, which the caller must {@link #release}. Throws {@link Problem} if no slot is available
     * to the user.
     */
    synchronized void acquire(String user) {
        var held = heldByUser.getOrDefault(user, 0);
        if (held * FREE_PER_HELD >= free) {
            throw ProblemType.UNAVAILABLE.because(
                    "The console is busy, and " + held + " of your calls are in progress. Try again in a moment.");
        }
        heldByUser.put(user, held + 1);
        free--;
    }

    synchronized void release(String user) {
        heldByUser.computeIfPresent(user, (same, held) -> held == 1 ? null : held - 1);
        free++;
    }
}
