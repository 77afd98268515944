/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import java.util.BitSet;

/**
 * The numbered messages that one queue has delivered. Their producer sends each number once, in ascending order, and
 * waits for the outcome before it sends the next.
 */
final class ReceivedSequence {
    private final String queue;
    private final BitSet received = new BitSet();
    private int highest = -1;
    private int checked;

    ReceivedSequence(String queue) {
        this.queue = queue;
    }

    String queue() {
        return queue;
    }

    /** Records the first delivery of a stored message. Fails if it is a duplicate or has been overtaken. */
    void delivered(int number, boolean isConfirmed) {
        if (received.get(number)) {
            throw new FaultFailure("queue %s stored message %d twice".formatted(queue, number));
        }
        // A send that has timed out may still be stored after later ones.
        if (isConfirmed && number < highest) {
            throw new FaultFailure("queue %s delivered message %d after message %d".formatted(queue, number, highest));
        }
        received.set(number);
        highest = Math.max(highest, number);
        checked++;
    }

    /** Records a message whose lease has expired, which says nothing about order or duplicates. */
    void redelivered(int number) {
        received.set(number);
    }

    /** Returns those of the given numbers that have not been delivered. */
    BitSet missing(BitSet confirmed) {
        var missing = (BitSet) confirmed.clone();
        missing.andNot(received);
        return missing;
    }

    /** Returns the number of messages that were checked for order and duplicates. */
    int checked() {
        return checked;
    }
}
