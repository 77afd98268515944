/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import javax.transaction.xa.Xid;

/** The XID of a distributed transaction with a single branch, derived from a name. */
record BranchId(String name) implements Xid {
    /** Returns whether an XID reported by the broker identifies this branch. */
    boolean isSameAs(Xid other) {
        return name.equals(nameOf(other));
    }

    static String nameOf(Xid branch) {
        return new String(branch.getGlobalTransactionId(), UTF_8);
    }

    @Override
    public int getFormatId() {
        return 1;
    }

    @Override
    public byte[] getGlobalTransactionId() {
        return name.getBytes(UTF_8);
    }

    @Override
    public byte[] getBranchQualifier() {
        return name.getBytes(UTF_8);
    }
}
