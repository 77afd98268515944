/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import jakarta.jms.IllegalStateException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The most recent errors and interruptions that the clients of the fault-injection test
 * encountered, for diagnosing why a protocol is unavailable.
 */
final class RecentClientFailures {
    private static final int KEPT_MAX = 30;

    private final Deque<String> failures = new ArrayDeque<>();
    private long count;
    private long closed;
    private @Nullable String lastClosed;

    synchronized void add(String client, Exception failure) {
        count++;
        var description = client + ": " + text(failure);
        if (failure instanceof IllegalStateException) {
            closed++;
            lastClosed = description;
        }
        failures.add(description);
        if (failures.size() > KEPT_MAX) {
            failures.remove();
        }
    }

    private static String text(Exception failure) {
        var cause = failure.getCause();
        return cause == null ? failure.toString() : failure + " (" + cause + ")";
    }

    synchronized List<String> all() {
        return List.copyOf(failures);
    }

    /** Returns the number of failures that reported a closed JMS object. */
    synchronized long closed() {
        return closed;
    }

    synchronized Optional<String> lastClosed() {
        return Optional.ofNullable(lastClosed);
    }

    /** Returns the total number of failures. */
    synchronized long count() {
        return count;
    }
}
