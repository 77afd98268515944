/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Checks in constant memory that every message of a backlog is received exactly once, in any order. It sums a 64-bit
 * hash of each message's identity, so that a duplicate cannot make up for a lost message. Thread-safe.
 */
final class BacklogLedger {
    private long sent;
    private long received;
    private long hashDifference;

    /** Records that a producer's messages with the numbers 0 to {@code messages - 1} were confirmed. */
    synchronized void sent(int run, int producer, long messages) {
        sent += messages;
        for (var number = 0L; number < messages; number++) {
            hashDifference += hash(run, producer, number);
        }
    }

    /** Records a received message. One without a stamp matches no message that was sent. */
    synchronized void received(Optional<BenchMessageStamp> stamp) {
        received++;
        stamp.ifPresent(own -> hashDifference -= hash(own.run(), own.producer(), own.number()));
    }

    synchronized Balance balance() {
        return new Balance(sent, received, hashDifference == 0);
    }

    private static long hash(int run, int producer, long number) {
        return mix(mix(((long) run << Integer.SIZE) + producer) + number);
    }

    private static long mix(long value) {
        return new SplittableRandom(value).nextLong();
    }

    /** The numbers of messages sent and received, and whether the sums of their hashes are equal. */
    record Balance(long sent, long received, boolean hashesMatch) {
        boolean isClean() {
            return sent == received && hashesMatch;
        }

        String describe() {
            return String.format(
                    Locale.ROOT,
                    "%,d messages sent, %,d received, %s",
                    sent,
                    received,
                    isClean() ? "each exactly once" : "with losses or duplicates  FAILED");
        }

        void write(JsonGenerator json) throws IOException {
            json.writeNumberField("sent", sent);
            json.writeNumberField("received", received);
            json.writeBooleanField("exactlyOnce", isClean());
        }
    }
}
