/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A message as its sender describes it before the send begins.
 *
 * @param producer who sends it, and whose messages come in the order of their sequence
 * @param sequence counted by the producer from 0, without gaps
 * @param earlyMax how much earlier than its delay says it may come, because of the clock by which its protocol counts
 * @param transaction in which it is sent, unique among all transactions of the run; all of a transaction comes or nothing
 * @param isOnce whether it carries a duplicate id, so that it is stored once however often it is sent
 * @param mayBeRepeated whether its client may send it again by its own doing when a connection is lost
 */
public record Sent(
        String producer,
        int sequence,
        Duration delay,
        Duration earlyMax,
        @Nullable String transaction,
        boolean isOnce,
        boolean mayBeRepeated) {
    static final char BEFORE_SEQUENCE = '-';

    /** Refuses what could not be told apart from another message. */
    public Sent {
        if (producer.isEmpty() || sequence < 0 || delay.isNegative() || earlyMax.isNegative()) {
            throw new IllegalArgumentException("invalid message: " + producer + BEFORE_SEQUENCE + sequence
                    + " with delay " + delay + " and tolerance " + earlyMax);
        }
    }

    /** A message that can be received at once. */
    public static Sent plain(String producer, int sequence) {
        return new Sent(producer, sequence, Duration.ZERO, Duration.ZERO, null, false, true);
    }

    /** The same, with a delay. */
    public Sent later(Duration newDelay, Duration newEarlyMax) {
        return new Sent(producer, sequence, newDelay, newEarlyMax, transaction, isOnce, mayBeRepeated);
    }

    /** The same, of this producer: one of several copies that the broker makes of a message. */
    public Sent by(String newProducer) {
        return new Sent(newProducer, sequence, delay, earlyMax, transaction, isOnce, mayBeRepeated);
    }

    /** The same, as part of a transaction. */
    public Sent in(String newTransaction) {
        return new Sent(producer, sequence, delay, earlyMax, newTransaction, isOnce, mayBeRepeated);
    }

    /** The same, with a duplicate id. */
    public Sent once() {
        return new Sent(producer, sequence, delay, earlyMax, transaction, true, mayBeRepeated);
    }

    /** The same, through a client that sends nothing twice unless it is told to. */
    public Sent unrepeated() {
        return new Sent(producer, sequence, delay, earlyMax, transaction, isOnce, false);
    }

    /** The name of the message, from which its body is made. */
    public String name() {
        return producer + BEFORE_SEQUENCE + sequence;
    }
}
