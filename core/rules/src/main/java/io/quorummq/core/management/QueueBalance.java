/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The messages of one queue since its leader started. The numbers are not read atomically, so they add up only while no
 * message is changing state.
 *
 * @param initial the messages that the leader found in the queue
 * @param entered the messages that were sent to the queue or replayed, including those that it dropped at once
 * @param left the messages that have ended, without the reasons that have not occurred
 */
public record QueueBalance(long initial, long entered, Map<? extends Reason, Long> left, long held) {
    public QueueBalance {
        left = Collections.unmodifiableMap(new LinkedHashMap<>(left));
    }

    /** Returns the number of messages that have neither left nor are held. It is negative if there are too many. */
    public long missing() {
        return initial
                + entered
                - left.values().stream().mapToLong(Long::longValue).sum()
                - held;
    }

    /** Returns this balance without some messages that were counted as having left for the given reason, but have not. */
    public QueueBalance withoutLeft(Reason reason, long messages) {
        var corrected = new LinkedHashMap<Reason, Long>(left);
        corrected.computeIfPresent(reason, (same, count) -> count - messages);
        return new QueueBalance(initial, entered, corrected, held);
    }

    /** A reason for leaving a queue. {@code MessageEnd} lists them all. */
    public interface Reason {
        /** Returns the name in metrics and responses. */
        String label();

        /** Returns a phrase that completes "the message was". */
        String description();

        /** Returns whether the message has reached neither a consumer nor another queue. */
        boolean isDrop();
    }
}
