/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

/**
 * The result of applying a Raft log entry to the replicated files: applied, or dropped with a reason. It is the same on
 * every replica.
 */
public sealed interface ApplyResult {
    ApplyResult APPLIED = new Applied();

    /** The entry was applied to the files. */
    record Applied() implements ApplyResult {}

    /**
     * The entry was dropped, either completely or from its first invalid operation onward. A broker that gets this
     * result for an entry of its own term must fence itself.
     */
    record Dropped(Reason reason, String detail) implements ApplyResult {}

    /** The reason why an entry was dropped. */
    enum Reason {
        /** The entry was written for a different term than the one in which it was appended to the log. */
        STALE,
        /** The entry's sequence number was already accepted. The term continues. */
        REPEATED,
        /** An earlier entry is missing, which closes the term. */
        GAP,
        /** The entry follows a gap or an invalid entry in its term. */
        CLOSED,
        /**
         * One of the entry's operations is invalid. The operations before it are applied, the rest are dropped, and the
         * term is closed.
         */
        INVALID
    }
}
