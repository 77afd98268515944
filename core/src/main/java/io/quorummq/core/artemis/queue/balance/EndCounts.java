/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.balance;

import io.quorummq.core.queue.MessageEnd;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/** A thread-safe counter for each end of a message. */
@SuppressWarnings("EnumOrdinal")
final class EndCounts {
    private static final List<MessageEnd> ENDS = List.of(MessageEnd.values());

    private final AtomicLongArray counts = new AtomicLongArray(ENDS.size());

    /** Returns the new count. */
    long add(MessageEnd end, long messages) {
        return counts.addAndGet(end.ordinal(), messages);
    }

    long get(MessageEnd end) {
        return counts.get(end.ordinal());
    }

    /** Returns the counts that are not zero. */
    Map<MessageEnd, Long> snapshot() {
        var snapshot = new EnumMap<MessageEnd, Long>(MessageEnd.class);
        for (var end : ENDS) {
            var count = get(end);
            if (count != 0) {
                snapshot.put(end, count);
            }
        }
        return snapshot;
    }
}
