/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * The settings that apply to every round of a run. An invalid value is rejected with the option's name, the value and
 * the allowed range.
 *
 * @param outstanding the maximum number of unconfirmed sends per producer; 1 means blocking sends
 * @param rate the total messages per second across all producers; if empty, producers send as fast as confirmations
 *     allow
 * @param messages the total number of messages per round; if present, it ends the sending phase instead of
 *     {@code duration}
 * @param batch the number of messages per CMQ request
 * @param acknowledgeEvery the number of messages that a JMS consumer acknowledges at once; 1 means AUTO_ACKNOWLEDGE
 * @param pollWait how long a CMQ receive waits for a message
 * @param quiet how long to wait without receiving anything before the remaining messages count as missing
 * @param repeatsThrottled whether a CMQ send that a rate limit rejects is retried instead of failing
 */
record BenchSettings(
        Mode mode,
        int producers,
        int consumers,
        List<String> queues,
        int messageBytes,
        int outstanding,
        OptionalDouble rate,
        OptionalLong messages,
        Duration warmUp,
        Duration duration,
        int batch,
        int acknowledgeEvery,
        boolean text,
        Duration pollWait,
        Duration quiet,
        boolean repeatsThrottled) {
    private static final int BATCH_MAX = 16;
    private static final int POLL_WAIT_SECONDS_MAX = 30;
    private static final int MESSAGE_BYTES_MAX = 16 << 20;
    private static final int WORKERS_MAX = 10_000;

    BenchSettings {
        queues = List.copyOf(queues);
        checkRange("--producers", producers, 1, WORKERS_MAX);
        checkRange("--consumers", consumers, mode == Mode.FILL ? 0 : 1, WORKERS_MAX);
        checkRange("--message-size", messageBytes, BenchMessageStamp.BYTES, MESSAGE_BYTES_MAX);
        checkRange("--outstanding", outstanding, 1, 1_000_000);
        checkRange("--batch", batch, 1, BATCH_MAX);
        checkRange("--ack-every", acknowledgeEvery, 1, 100_000);
        checkRange("--poll-wait", pollWait.toSeconds(), 0, POLL_WAIT_SECONDS_MAX);
        checkRange("--duration", duration.toSeconds(), 1, 7 * 24 * 3600);
        checkRange("--warm-up", warmUp.toSeconds(), 0, 3600);
        checkRange("--quiet", quiet.toSeconds(), 1, 3600);
        if (messages.isPresent()) {
            checkRange("--messages", messages.getAsLong(), 1, Integer.MAX_VALUE);
        }
        if (rate.isPresent() && !(rate.getAsDouble() > 0)) {
            throw new IllegalArgumentException("--rate=" + rate.getAsDouble() + ", allowed: more than 0");
        }
        if (queues.isEmpty()) {
            throw new IllegalArgumentException("--queues=0, allowed: 1 or more");
        }
    }

    /** Determines when producers and consumers run relative to each other. */
    enum Mode {
        /** Producers and consumers run concurrently. */
        LOAD,
        /** Only producers run, and the messages stay in the queues. */
        FILL,
        /** Producers run first, and consumers start after all messages have been sent. */
        FILL_THEN_DRAIN
    }

    String queueOf(int worker) {
        return queues.get(worker % queues.size());
    }

    /**
     * Returns the queues assigned to a worker. A worker gets several if there are more queues than workers of its kind.
     */
    List<String> queuesOf(int worker, int workers) {
        return IntStream.iterate(worker, next -> next == worker || next < queues.size(), next -> next + workers)
                .mapToObj(this::queueOf)
                .toList();
    }

    static void checkRange(String option, long value, long least, long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(option + "=" + value + ", allowed: " + least + " to " + most);
        }
    }
}
