/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

/** A way in which a broker can break its promises. */
public enum Breach {
    /** Its send was acknowledged, and nobody received it until the queues were empty. */
    LOST("acknowledged but never received"),
    /** Nobody ever began to send it. */
    UNEXPECTED("received but never sent"),
    /** Its body is not what was sent. */
    CORRUPT("received with a corrupt body"),
    /** Its sender took it back, and it came nevertheless. */
    WITHDRAWN("received although rolled back by the sender"),
    /** It came before its sender asked to commit it. */
    UNCOMMITTED("received before the commit was requested"),
    /** Some of a transaction came, and some of it never. */
    TORN("missing from a partially delivered transaction"),
    /** It was handed out, nobody deleted it, and it was never handed out again. */
    VANISHED("received and never deleted, but not redelivered"),
    /** It came to somebody who asked for it after its delete had been acknowledged. */
    UNDONE("redelivered after an acknowledged delete"),
    /** It was in the queue twice, and its duplicate id should have prevented that. */
    TWICE("stored twice despite a duplicate detection ID"),
    /** It was handed to two clients at a time. */
    SHARED("delivered to a second client while the first still held it"),
    /** It came before its delay had passed. */
    EARLY("received before they were due"),
    /** It came after a message that the same producer sent later. */
    DISORDERED("received after a later message of the same producer"),
    /** A receipt handle was accepted although a newer one was out. */
    STALE_HANDLE("deleted with a stale receipt handle");

    private final String words;

    Breach(String words) {
        this.words = words;
    }

    /** What is wrong with such messages, to be read after their number. */
    public String words() {
        return words;
    }
}
