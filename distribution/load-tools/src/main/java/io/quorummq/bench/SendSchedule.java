/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.concurrent.TimeUnit;

/**
 * Determines when each send of one benchmark producer is due.
 *
 * <p>Latency is measured from the due time rather than from the actual send time, which avoids coordinated omission: a
 * broker that stalls for a second affects every message due in that second, not just one.
 */
interface SendSchedule {
    /** Returns the due time of the zero-based n-th send, given the current time {@code now}. */
    long due(long n, long now);

    /** Returns a schedule that sends as fast as confirmations allow. */
    static SendSchedule unlimited() {
        return new Unlimited();
    }

    /**
     * Returns a schedule for one producer's equal share of a total rate.
     *
     * @param start the due time of the first producer's first send; the other producers are staggered evenly after
     *     it
     * @param messagesPerSecond the total rate of all producers
     * @param messagesPerSend the number of messages per send
     */
    static SendSchedule share(long start, double messagesPerSecond, int messagesPerSend, int producer, int producers) {
        double interval = TimeUnit.SECONDS.toNanos(1) * (double) messagesPerSend * producers / messagesPerSecond;
        return new Paced(start + (long) (interval * producer / producers), interval);
    }

    /** A schedule in which every send is due immediately. */
    record Unlimited() implements SendSchedule {
        @Override
        public long due(long n, long now) {
            return now;
        }
    }

    /** A schedule with fixed due times that do not depend on earlier sends. */
    record Paced(long first, double intervalNanos) implements SendSchedule {
        @Override
        public long due(long n, long now) {
            return first + (long) (n * intervalNanos);
        }
    }
}
