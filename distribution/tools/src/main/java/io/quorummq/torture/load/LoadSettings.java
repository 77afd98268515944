/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

/**
 * How much is sent, and how.
 *
 * @param bodyLength characters of a message
 * @param sendersPerProtocol clients of each protocol that send to the queue they all share; there are some more for the others
 * @param delayedPerProtocol clients of each protocol that send delayed messages
 * @param delaySecondsMin shortest delay of those that are delayed
 * @param delaySecondsMax longest delay
 * @param ratePerSecond messages a second of all senders together; what is published counts once for each subscription
 * @param outlets whether to queues, to a topic, or to both
 */
public record LoadSettings(
        int bodyLength,
        int sendersPerProtocol,
        int delayedPerProtocol,
        int delaySecondsMin,
        int delaySecondsMax,
        double ratePerSecond,
        Outlets outlets) {
    private static final int BODY_LENGTH_MIN = 64;
    private static final int SENDERS_PER_PROTOCOL = 2;
    private static final int DELAY_SECONDS_MAX = 20;
    private static final int COPIES_PER_PUBLISHER = 1500;

    /** Refuses what would be no load. */
    public LoadSettings {
        if (bodyLength < BODY_LENGTH_MIN) {
            throw new IllegalArgumentException(
                    "bodyLength=" + bodyLength + ", allowed: " + BODY_LENGTH_MIN + " or more");
        }
        if (sendersPerProtocol < 1 || delayedPerProtocol < 1) {
            throw new IllegalArgumentException("sendersPerProtocol=" + sendersPerProtocol + ", delayedPerProtocol="
                    + delayedPerProtocol + ", allowed: 1 or more");
        }
        if (delaySecondsMin < 1 || delaySecondsMax < delaySecondsMin) {
            throw new IllegalArgumentException(
                    "invalid delay range: " + delaySecondsMin + " to " + delaySecondsMax + " s");
        }
        if (!(ratePerSecond > 0)) {
            throw new IllegalArgumentException("ratePerSecond=" + ratePerSecond + ", allowed: more than 0");
        }
    }

    /** What a small cluster bears, with delays of seconds. */
    public static LoadSettings of(int bodyLength, double ratePerSecond) {
        return new LoadSettings(
                bodyLength, SENDERS_PER_PROTOCOL, 1, 1, DELAY_SECONDS_MAX, ratePerSecond, Outlets.QUEUES);
    }

    /** The same, none of whose messages is delayed for longer. */
    public LoadSettings withDelaysTo(int seconds) {
        return new LoadSettings(
                bodyLength,
                sendersPerProtocol,
                delayedPerProtocol,
                Math.min(delaySecondsMin, seconds),
                seconds,
                ratePerSecond,
                outlets);
    }

    /** Each waits for its answer, so a high rate needs several. */
    int publishersPerKind() {
        return 1 + (int) (ratePerSecond / COPIES_PER_PUBLISHER);
    }

    /** The same, to these. */
    public LoadSettings to(Outlets others) {
        return new LoadSettings(
                bodyLength,
                sendersPerProtocol,
                delayedPerProtocol,
                delaySecondsMin,
                delaySecondsMax,
                ratePerSecond,
                others);
    }
}
