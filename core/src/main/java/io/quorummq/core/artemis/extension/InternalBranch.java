/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import java.nio.ByteBuffer;
import java.util.Optional;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;

/**
 * Identifies the part of a client's transaction that a queue's owner has prepared for another shard. It is stored as an XA
 * transaction that clients cannot see.
 *
 * @param coordinator the shard of the client's connection
 * @param transaction the ID of the transaction in that shard's journal
 */
public record InternalBranch(int coordinator, long transaction) {
    private static final int FORMAT = 0x514D5142;

    /** Returns the branch that an XA transaction stands for, or an empty result for a client's transaction. */
    public static Optional<InternalBranch> of(Xid xid) {
        var isInternal = xid.getFormatId() == FORMAT
                && xid.getBranchQualifier().length == Integer.BYTES
                && xid.getGlobalTransactionId().length == Long.BYTES;
        return isInternal
                ? Optional.of(new InternalBranch(
                        ByteBuffer.wrap(xid.getBranchQualifier()).getInt(),
                        ByteBuffer.wrap(xid.getGlobalTransactionId()).getLong()))
                : Optional.empty();
    }

    public Xid xid() {
        return new XidImpl(
                ByteBuffer.allocate(Integer.BYTES).putInt(coordinator).array(),
                FORMAT,
                ByteBuffer.allocate(Long.BYTES).putLong(transaction).array());
    }

    /** Returns the form in which operators see the branch. */
    @Override
    public String toString() {
        return coordinator + "-" + transaction;
    }
}
