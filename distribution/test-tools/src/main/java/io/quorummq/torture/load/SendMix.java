/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

/**
 * The proportions of the kinds of sends that a producer of the fault-injection test makes.
 *
 * @param once the percentage of sends that are retried with a duplicate detection ID until they are acknowledged
 * @param together the percentage of sends that store several messages atomically
 * @param withdrawn the percentage of sends that put several messages in a transaction that is rolled back; all
 *     other sends are single messages
 * @param isStreaming whether a core client sends some of the single messages without waiting for them, as AMQP
 *     clients always do
 * @param togetherMax the maximum number of messages per send
 * @param delaySecondsMin the shortest delay of a message
 * @param delaySecondsMax the longest delay of a message; 0 means that messages are not delayed
 */
record SendMix(
        int once,
        int together,
        int withdrawn,
        boolean isStreaming,
        int togetherMax,
        int delaySecondsMin,
        int delaySecondsMax) {
    /** Single messages only. */
    static final SendMix SINGLE = new SendMix(0, 0, 0, 2);

    /** Single messages, each with a duplicate detection ID. */
    static final SendMix ONCE = new SendMix(100, 0, 0, 2);

    static final SendMix SHARED_BY_HTTP = new SendMix(25, 20, 0, 16);
    static final SendMix SHARED_BY_JMS = new SendMix(20, 25, 10, 8);
    static final SendMix PUBLISHED_BY_HTTP = new SendMix(0, 50, 0, 8);
    /** Large transactions and batches, for the highest possible message rate. */
    static final SendMix PUBLISHED_IN_BULK = new SendMix(0, 95, 2, 50);

    static final SendMix PUBLISHED_IN_BULK_BY_HTTP = new SendMix(0, 100, 0, 16);
    static final SendMix IN_ORDER = new SendMix(0, 20, 0, true, 8, 0, 0);

    /** Creates a mix without delays. */
    SendMix(int once, int together, int withdrawn, int togetherMax) {
        this(once, together, withdrawn, false, togetherMax, 0, 0);
    }

    SendMix {
        if (once < 0 || together < 0 || withdrawn < 0 || once + together + withdrawn > 100) {
            throw new IllegalArgumentException("invalid percentages: " + once + ", " + together + ", " + withdrawn
                    + " (retried, atomic and rolled-back sends); none may be negative, and their sum must not "
                    + "exceed 100");
        }
        if (togetherMax < 2) {
            throw new IllegalArgumentException(
                    "togetherMax=" + togetherMax + ", allowed: 2 or more messages per batch or transaction");
        }
        if (once > 0 && delaySecondsMax > 0) {
            throw new IllegalArgumentException(
                    "sends that are retried until they are acknowledged cannot have a delay");
        }
    }
}
