/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Marks a transaction that has routed a message. Every move routes a copy and then acknowledges the original, so the
 * mark tells a move from a removal that only claims to be one.
 */
public final class RoutedCopy {
    private static final int INDEX = TransactionProperty.HAS_ROUTED_COPY.index();

    private RoutedCopy() {}

    /** Records that a message of the transaction was stored, or was counted as a drop. */
    public static void mark(Transaction tx) {
        tx.putProperty(INDEX, true);
    }

    /** Removes the mark, so that one copy explains only one removal, and returns whether it was set. */
    public static boolean take(@Nullable Transaction tx) {
        if (tx == null || tx.getProperty(INDEX) == null) {
            return false;
        }
        tx.putProperty(INDEX, null);
        return true;
    }
}
