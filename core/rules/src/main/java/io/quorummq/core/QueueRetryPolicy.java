/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.util.Set;

/**
 * The retry policy that is in effect for a queue: its own attributes, completed by the address settings.
 *
 * @param attempts the number of failed attempts after which a message is dead-lettered, or 0 for no limit
 * @param deadLetterAddress empty if exhausted messages stay in the queue
 * @param own the parts that the queue sets itself
 */
public record QueueRetryPolicy(int attempts, BackOff backOff, String deadLetterAddress, Set<Part> own) {
    /** The parts of a policy. */
    public enum Part {
        ATTEMPTS,
        FIRST_DELAY,
        MULTIPLIER,
        MAX_DELAY,
        JITTER,
        DEAD_LETTER_QUEUE
    }

    /** Returns whether a message with this number of failed attempts gets no other. */
    public boolean isExhaustedBy(int failures) {
        return attempts > 0 && failures >= attempts;
    }
}
