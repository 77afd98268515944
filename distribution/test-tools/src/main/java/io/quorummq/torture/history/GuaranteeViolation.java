/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

/** The ways in which a broker can violate its delivery guarantees. */
public enum GuaranteeViolation {
    /** The send was acknowledged, but the message had not been received when the queues were empty. */
    LOST("acknowledged but never received"),
    /** The message was received, but no client ever tried to send it. */
    UNEXPECTED("received but never sent"),
    /** The received body differs from the one that was sent. */
    CORRUPT("received with a corrupt body"),
    /** The message was received although its sender rolled it back. */
    WITHDRAWN("received although rolled back by the sender"),
    /** The message was received before its sender requested the commit. */
    UNCOMMITTED("received before the commit was requested"),
    /** Some messages of a transaction were received, and others never were. */
    TORN("missing from a partially delivered transaction"),
    /** The message was delivered and never deleted, but it was never redelivered. */
    VANISHED("received and never deleted, but not redelivered"),
    /** The message was delivered to a client that requested it after its deletion had been acknowledged. */
    UNDONE("redelivered after an acknowledged delete"),
    /** The message was stored twice, which its duplicate detection ID should have prevented. */
    TWICE("stored twice despite a duplicate detection ID"),
    /** The message was held by two clients at the same time. */
    SHARED("delivered to a second client while the first still held it"),
    /** The message was received before its delay had expired. */
    EARLY("received before they were due"),
    /** The message was received after a message that the same producer sent later. */
    DISORDERED("received after a later message of the same producer"),
    /** A receipt handle was accepted although a newer one had been issued. */
    STALE_HANDLE("deleted with a stale receipt handle");

    private final String words;

    GuaranteeViolation(String words) {
        this.words = words;
    }

    /** Returns a description of the affected messages, phrased to follow their count. */
    public String description() {
        return words;
    }
}
