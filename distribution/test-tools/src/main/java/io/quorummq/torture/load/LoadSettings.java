/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

/**
 * The rate and shape of the workload of the fault-injection test.
 *
 * @param bodyLength the number of characters per message
 * @param sendersPerProtocol the number of producers per protocol that send to the shared queue; the other queues
 *     have additional producers
 * @param delayedPerProtocol the number of producers per protocol that send delayed messages
 * @param delaySecondsMin the shortest delay of a delayed message
 * @param delaySecondsMax the longest delay of a delayed message
 * @param ratePerSecond the total messages per second of all producers; a published message counts once for each
 *     subscription
 * @param outlets whether to send to queues, to a topic or to both
 */
public record LoadSettings(
        int bodyLength,
        int sendersPerProtocol,
        int delayedPerProtocol,
        int delaySecondsMin,
        int delaySecondsMax,
        double ratePerSecond,
        LoadDestinationKind outlets) {
    private static final int BODY_LENGTH_MIN = 64;
    private static final int SENDERS_PER_PROTOCOL = 2;
    private static final int DELAY_SECONDS_MAX = 20;
    private static final int COPIES_PER_PUBLISHER = 1500;

    /** Rejects values that are out of range. */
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
            throw new IllegalArgumentException("invalid delay range: " + delaySecondsMin + " to " + delaySecondsMax
                    + " s; the shortest delay must be at least 1 s and must not exceed the longest");
        }
        if (!(ratePerSecond > 0)) {
            throw new IllegalArgumentException("ratePerSecond=" + ratePerSecond + ", allowed: more than 0");
        }
    }

    /** Returns settings that a small cluster can handle, with delays of a few seconds. */
    public static LoadSettings of(int bodyLength, double ratePerSecond) {
        return new LoadSettings(
                bodyLength, SENDERS_PER_PROTOCOL, 1, 1, DELAY_SECONDS_MAX, ratePerSecond, LoadDestinationKind.QUEUES);
    }

    /** Returns a copy with the given maximum delay. */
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

    /** Returns the number of publishers of each kind. Each waits for its response, so a high rate needs several. */
    int publishersPerKind() {
        return 1 + (int) (ratePerSecond / COPIES_PER_PUBLISHER);
    }

    /** Returns a copy with the given kinds of destinations. */
    public LoadSettings to(LoadDestinationKind others) {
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
