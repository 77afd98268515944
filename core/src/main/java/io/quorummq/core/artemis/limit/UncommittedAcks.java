/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.core.server.MessageReference;

/**
 * The messages that one consumer has acknowledged in one open transaction. Artemis no longer counts them for the
 * consumer, but no other consumer can have them until the transaction ends.
 */
public final class UncommittedAcks {
    private final long transactionId;
    private final MessageReference first;
    private final AtomicInteger count = new AtomicInteger(1);

    UncommittedAcks(long transactionId, MessageReference first) {
        this.transactionId = transactionId;
        this.first = first;
    }

    public MessageReference first() {
        return first;
    }

    public int count() {
        return count.get();
    }

    void add() {
        count.incrementAndGet();
    }

    /** Returns the acknowledgements of the transaction that began first. */
    UncommittedAcks earlier(UncommittedAcks other) {
        return transactionId <= other.transactionId ? this : other;
    }
}
