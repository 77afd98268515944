/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import java.util.HashMap;
import java.util.Map;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Limits the console calls in progress. A user gets another slot only while holding less than a third as many as are free, so one
 * user holds at most a quarter of them, and several users together still leave slots for the next.
 */
final class CallSlots {
    private static final int SLOTS = 64;
    private static final int FREE_PER_HELD = 3;

    private final Map<String, Integer> heldByUser = new HashMap<>();
    private int free = SLOTS;

    /** Throws {@link ConsoleException} if the user gets no slot. Otherwise the caller must {@link #release} it. */
    synchronized void acquire(String user) {
        var held = heldByUser.getOrDefault(user, 0);
        if (held * FREE_PER_HELD >= free) {
            throw new ConsoleException(
                    HttpStatus.SERVICE_UNAVAILABLE_503,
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
