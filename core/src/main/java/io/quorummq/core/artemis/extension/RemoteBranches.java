/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import java.util.Optional;
import org.apache.activemq.artemis.core.transaction.Transaction;

/** The branches that other shards may have for a client's prepared transaction. */
public interface RemoteBranches {
    /** Returns whether an operator has ended one of them with the other outcome. Blocks for a short time. */
    boolean contradict(boolean commits) throws Exception;

    static Optional<RemoteBranches> of(Transaction tx) {
        return Optional.ofNullable((RemoteBranches) tx.getProperty(TransactionProperty.REMOTE_BRANCHES.index()));
    }

    default void attachTo(Transaction tx) {
        tx.putProperty(TransactionProperty.REMOTE_BRANCHES.index(), this);
    }
}
