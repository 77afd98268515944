/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Statistics on how punctually the delayed messages of a benchmark round were delivered.
 *
 * @param micros the time from the due time to the receipt of each received message, in microseconds; an early
 *     message counts as 0
 * @param early the number of messages received before they were due
 * @param earliestMicros the largest amount by which a message was early
 * @param overdue the number of messages that were already due when they were sent, and were therefore not delayed
 */
record LatenessStats(Histogram micros, long early, long earliestMicros, long overdue) {
    private static final long SECOND_MICROS = TimeUnit.SECONDS.toMicros(1);

    /** Returns the fraction of received messages that were at most one second late, or 1 if none was received. */
    double shareWithinSecond() {
        long count = micros.getTotalCount();
        return count == 0 ? 1 : (double) micros.getCountBetweenValues(0, SECOND_MICROS) / count;
    }
}
