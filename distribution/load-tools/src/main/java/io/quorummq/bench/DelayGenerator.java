/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Generates the message delays for one benchmarked broker. Each delay is chosen uniformly at random, and the same seed
 * yields the same delays.
 *
 * @param range the range of delays, or empty if messages are not delayed
 * @param unit the resolution of the target's protocol; every delay is a multiple of it
 */
record DelayGenerator(Optional<DelayRange> range, DelayOrigin countedFrom, Duration unit, long seed) {
    /**
     * Gives each producer a seed range larger than the number of messages it can send, so that no two messages of a
     * round use the same seed.
     */
    private static final int PRODUCER_SHIFT = 32;

    static DelayGenerator none() {
        return new DelayGenerator(Optional.empty(), DelayOrigin.SEND, Duration.ofMillis(1), 0);
    }

    /**
     * Returns the remaining delay of a message that is sent now. The result is a non-negative multiple of the unit.
     *
     * @param sinceStart the time since the start of the round
     */
    Duration remainingDelay(int producer, long number, Duration sinceStart) {
        if (range.isEmpty()) {
            return Duration.ZERO;
        }
        long least = units(range.get().from());
        long most = units(range.get().to());
        var random = new SplittableRandom(seed + ((long) producer << PRODUCER_SHIFT) + number);
        var drawn = unit.multipliedBy(random.nextLong(least, most + 1));
        if (countedFrom == DelayOrigin.SEND) {
            return drawn;
        }
        var left = drawn.minus(sinceStart);
        // Round up, because otherwise a message delivered exactly on time would be early.
        return left.isNegative() || left.isZero() ? Duration.ZERO : unit.multipliedBy(units(left.minusNanos(1)) + 1);
    }

    private long units(Duration duration) {
        return duration.dividedBy(unit);
    }

    /** The reference time from which a delay is measured. */
    enum DelayOrigin {
        /** Each message's send time, so the due times are also spread over the duration of the sending phase. */
        SEND,
        /** The start of the round, so all messages are due between the two bounds, however long sending takes. */
        START;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
