/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The description of a message that its sender records in the history of a run of the fault-injection test
 * before the send begins.
 *
 * @param producer the sender, whose messages must be delivered in sequence order
 * @param sequence the producer's sequence number, counted from 0 without gaps
 * @param earlyMax how much earlier than its delay the message may be delivered, because of the clock that its
 *     protocol uses
 * @param transaction the name of the transaction in which it is sent, unique within the run; either all or none of
 *     a transaction's messages must be delivered
 * @param isOnce whether it has a duplicate detection ID, so that it is stored once however often it is sent
 * @param mayBeRepeated whether the client library may resend it automatically when a connection is lost
 */
public record SendDescriptor(
        String producer,
        int sequence,
        Duration delay,
        Duration earlyMax,
        @Nullable String transaction,
        boolean isOnce,
        boolean mayBeRepeated) {
    static final char BEFORE_SEQUENCE = '-';

    /** Rejects an empty producer name and negative values, which would not identify a valid message. */
    public SendDescriptor {
        if (producer.isEmpty() || sequence < 0 || delay.isNegative() || earlyMax.isNegative()) {
            throw new IllegalArgumentException("invalid message: " + producer + BEFORE_SEQUENCE + sequence
                    + " with delay " + delay + " and tolerance " + earlyMax
                    + "; the producer name must not be empty, and the sequence number, delay and early-delivery"
                    + " tolerance must not be negative");
        }
    }

    /** Returns a message that can be received immediately. */
    public static SendDescriptor plain(String producer, int sequence) {
        return new SendDescriptor(producer, sequence, Duration.ZERO, Duration.ZERO, null, false, true);
    }

    /** Returns a copy with the given delay. */
    public SendDescriptor withDelay(Duration newDelay, Duration newEarlyMax) {
        return new SendDescriptor(producer, sequence, newDelay, newEarlyMax, transaction, isOnce, mayBeRepeated);
    }

    /**
     * Returns a copy with a different producer name, to represent one of several copies that the broker makes of a
     * message.
     */
    public SendDescriptor withProducer(String newProducer) {
        return new SendDescriptor(newProducer, sequence, delay, earlyMax, transaction, isOnce, mayBeRepeated);
    }

    /** Returns a copy that is part of the given transaction. */
    public SendDescriptor inTransaction(String newTransaction) {
        return new SendDescriptor(producer, sequence, delay, earlyMax, newTransaction, isOnce, mayBeRepeated);
    }

    /** Returns a copy that has a duplicate detection ID. */
    public SendDescriptor withDuplicateId() {
        return new SendDescriptor(producer, sequence, delay, earlyMax, transaction, true, mayBeRepeated);
    }

    /** Returns a copy that is sent by a client that never resends automatically. */
    public SendDescriptor withoutAutomaticResend() {
        return new SendDescriptor(producer, sequence, delay, earlyMax, transaction, isOnce, false);
    }

    /** Returns the message's name, from which its body is generated. */
    public String name() {
        return producer + BEFORE_SEQUENCE + sequence;
    }
}
