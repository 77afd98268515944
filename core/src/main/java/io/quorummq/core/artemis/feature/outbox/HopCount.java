/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.artemis.extension.TransactionProperty;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Counts how often the routing of one message has crossed between shards, so that a cycle of diverts and subscriptions
 * ends. Every copy is routed in the transaction of its original, which therefore carries the count.
 */
final class HopCount {
    private static final int HOPS_MAX = 16;

    private static final int PROPERTY = TransactionProperty.HOP_COUNT.index();

    private HopCount() {}

    /** Returns the count for a message that is routed to an outbox in this transaction. */
    static int of(@Nullable Transaction tx) {
        return tx != null && tx.getProperty(PROPERTY) instanceof Integer hops ? hops : 0;
    }

    /** Records that the transaction now routes the message of this envelope. */
    static void arrived(Envelope envelope, Transaction tx) {
        tx.putProperty(PROPERTY, envelope.hops() + 1);
    }

    static void requireWithinLimit(Envelope envelope) throws NotStoredException {
        if (envelope.hops() >= HOPS_MAX) {
            throw NotStoredException.permanent(
                    "it was forwarded between shards more than " + HOPS_MAX + " times; look for a cycle of diverts");
        }
    }
}
